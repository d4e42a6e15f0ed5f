package settings

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"sync"

	"raftzab/internal/random"
	"raftzab/protocols"
)

// A SampleReader returns the distribution for a text such as "samples(ping.txt)", which stands at a key of the settings.
type SampleReader func(key, text string) (random.Distribution, error)

// Decode reads the settings of a cell in a manifest. It ignores fields that this version does not know. The error names the
// key of the first unreadable setting, and the result still has all the others.
//
// Most readers only print a distribution, so they need not parse its file. If read is nil or fails, a distribution of the
// shape random.Samples keeps its text, but its only value is 0.
func Decode(text json.RawMessage, read SampleReader) (*Settings, error) {
	s := &Settings{}
	if len(text) == 0 {
		return s, nil
	}
	return s, decode(text, reflect.ValueOf(s).Elem(), "", read)
}

// Of is like Decode without a SampleReader. It returns no error, because results.Describe refuses a manifest with an
// unreadable setting before any other code sees it. Each figure asks again, so callers share the result, and must not change it.
func Of(text json.RawMessage) *Settings {
	s, _ := Shared(text)
	return s
}

// Shared is Of with the error.
func Shared(text json.RawMessage) (*Settings, error) {
	if s, known := decoded.Load(string(text)); known {
		return s.(*Settings), nil
	}
	s, err := Decode(text, nil)
	if err == nil {
		decoded.Store(string(text), s)
	}
	return s, err
}

var decoded sync.Map // the results of Shared

// decode fills v, which stands at the given key. Package json decodes almost all settings in one call. But it cannot read
// samples, and its errors do not name a key. So after an error, decode tries each part of v by itself.
func decode(text json.RawMessage, v reflect.Value, key string, read SampleReader) error {
	err := json.Unmarshal(text, v.Addr().Interface())
	if err == nil {
		return nil
	}
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.New(v.Type().Elem()))
		v = v.Elem()
	}
	var (
		word   string
		fields map[string]json.RawMessage
		items  []json.RawMessage
		first  error
	)
	_, isText := v.Addr().Interface().(encoding.TextUnmarshaler)
	d, isDistribution := v.Addr().Interface().(*random.Distribution)
	switch {
	case isDistribution && json.Unmarshal(text, &word) == nil && strings.HasPrefix(strings.TrimSpace(word), "samples("):
		err = decodeSamples(d, key, word, read)
	case v.Kind() == reflect.Struct && !isText && json.Unmarshal(text, &fields) == nil:
		for f, part := range v.Fields() {
			if fields[f.Name] != nil && f.IsExported() {
				first = cmp.Or(first, decode(fields[f.Name], part, join(key, keyOf(f)), read))
			}
		}
		return first
	case v.Kind() == reflect.Slice && json.Unmarshal(text, &items) == nil:
		v.Set(reflect.MakeSlice(v.Type(), len(items), len(items)))
		for i, item := range items {
			first = cmp.Or(first, decode(item, v.Index(i), fmt.Sprintf("%s[%d]", key, i), read))
		}
		return first
	}
	if err != nil {
		return fmt.Errorf("%s: %w", cmp.Or(key, "settings"), err)
	}
	return nil
}

func decodeSamples(d *random.Distribution, key, text string, read SampleReader) (err error) {
	if read != nil {
		*d, err = read(key, text)
	}
	if read == nil || err != nil {
		*d = random.NewMeasured(text, []protocols.Time{0}, nil)
	}
	return err
}
