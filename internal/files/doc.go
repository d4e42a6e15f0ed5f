// Package files groups the access to files.
//
//	owned  the only way to the files of a results folder, and the list of raftzab's own files
//	glob   files by pattern, in other folders
package files
