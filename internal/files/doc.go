// Package files groups the access to files. Its packages import nothing else of raftzab.
//
//	owned  the only way to the files of a results folder, and the list of raftzab's own files
//	glob   files by pattern, in other folders
package files
