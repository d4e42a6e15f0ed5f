package settings

import (
	"cmp"
	"reflect"
	"strings"
	"sync"

	"raftzab/internal/catalog"
)

// Words are how all outputs name a key: axes, legends, headings, captions, notes, the report and the paper. Their only source
// is the tag "words" of the key's field:
//
//	words:"probe interval"                   a noun, which also precedes a value
//	words:"number of clients|$ clients"      and a phrase for that instead, with the value in place of $
//	words:"value size (bytes)|values of $"   a unit, which each value gets; "%" is for fractions
//	words:"@ region"                         @ is the tag of the section, for a type that several sections share
//
// A key without the tag has its own name, with spaces. Keys of CSV files and macros do not depend on these words.
type Words struct {
	Name  string // such as "value size"
	Unit  string // such as "bytes"; durations bring their own
	Owner string // "Raft" or "Zab", if the key is in the section of that protocol

	key, phrase string
}

// WordsOf returns the words of a key such as "network.loss", "fault[0].for" or "etcd.prevote".
func WordsOf(key string) Words {
	w, known := wordsByKey.Load(key)
	if !known {
		w = readWords(key)
		wordsByKey.Store(key, w)
	}
	return w.(Words)
}

var wordsByKey sync.Map // a large sweep asks for the same words in each of its cells

func readWords(key string) Words {
	field, _ := FieldOrProductsField(key)
	sectionName, _, _ := strings.Cut(key, ".")
	section, _ := FieldOf(sectionName)
	tag := strings.ReplaceAll(field.Tag.Get("words"), "@", section.Tag.Get("words"))
	name, phrase, _ := strings.Cut(tag, "|")
	name, unit, _ := strings.Cut(strings.TrimSuffix(name, ")"), " (")
	w := Words{Name: cmp.Or(name, strings.ReplaceAll(lastPart(key), "_", " ")), Unit: unit, key: key}
	w.phrase = cmp.Or(phrase, w.Name+" $")
	if field.Tag.Get("unit") == "probability" {
		w.Unit = percent
	}
	if sectionName == "raft" || sectionName == "zab" {
		w.Owner = section.Tag.Get("words")
	}
	return w
}

// FieldOrProductsField is like FieldOf, but also knows the section of a product, which has the keys of its protocol.
func FieldOrProductsField(key string) (reflect.StructField, bool) {
	if section, rest, _ := strings.Cut(key, "."); catalog.BuiltIn(section) && catalog.Of(section).Product != nil {
		key = catalog.Of(section).Protocol + "." + rest
	}
	return FieldOf(key)
}

const percent = "%"

// Axis returns the label of an axis whose ticks are bare numbers. The ticks of a fraction have their own sign.
func (w Words) Axis() string {
	if w.Unit == "" || w.Unit == percent {
		return w.Name
	}
	return w.Name + " (" + w.Unit + ")"
}

// With adds the key's words to the text of one or more values, as in "3 or 5 servers". It returns "" for no text.
func (w Words) With(values string) string {
	phrase := w.phrase
	switch {
	case values == "":
		return ""
	case values == "1" && strings.HasPrefix(phrase, "$ "):
		phrase = strings.TrimSuffix(phrase, "s")
	}
	return strings.Replace(phrase, "$", values, 1)
}

// Setting words a value together with its key, as in "loss 5%".
func (w Words) Setting(value any) string { return w.With(w.Value(value)) }

func lastPart(key string) string { return key[strings.LastIndexByte(key, '.')+1:] }
