package tune

import (
	"cmp"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// This file finds etcd's settings in YAML or JSON: in etcd's own file, a manifest of Kubernetes, a file of Docker
// Compose, or the configuration of kubeadm, k3s or RKE2.

// A yamlWalker collects the options in documents.
type yamlWalker struct {
	options []option
	depth   int // number of documents around this one
}

// optionsInYAML returns the options in a text. The error says why the text is not a mapping or a list.
func optionsInYAML(text string, depth int) ([]option, error) {
	w := &yamlWalker{depth: depth}
	for d := yaml.NewDecoder(strings.NewReader(text)); ; {
		var document yaml.Node
		if err := d.Decode(&document); err == io.EOF {
			return w.options, nil
		} else if err != nil {
			return nil, err
		}
		root := document.Content[0]
		if root.Kind == yaml.ScalarNode && root.Value != "" {
			return nil, errors.New("it has no keys")
		}
		w.readDocument(root)
	}
}

// field returns a key of a mapping and its value. Both are empty nodes if the key is missing.
func field(mapping *yaml.Node, name string) (key, value *yaml.Node) {
	for pair := range slices.Chunk(mapping.Content, 2) {
		if mapping.Kind == yaml.MappingNode && pair[0].Value == name {
			return pair[0], cmp.Or(pair[1].Alias, pair[1])
		}
	}
	return new(yaml.Node), new(yaml.Node)
}

func textOf(mapping *yaml.Node, name string) string {
	_, value := field(mapping, name)
	return value.Value
}

// keyOfK3s matches the keys that show a configuration of k3s or RKE2.
var keyOfK3s = regexp.MustCompile(`^(etcd-(arg|expose|snapshot|s3)|cluster-(init|cidr)|write-kubeconfig|tls-san|node-(taint|label|ip)|kube.*-arg|(token|cni)$)`)

func (w *yamlWalker) readDocument(root *yaml.Node) {
	switch version := textOf(root, "apiVersion"); {
	case textOf(root, "kind") == "ClusterConfiguration":
		pattern := "- name: %s\n  value: \"%v\""
		if version < "kubeadm.k8s.io/v1beta4" && strings.Contains(version, "beta") {
			pattern = `%s: "%v"`
		}
		w.readArguments(root, kubeadm, pattern, "etcd", "local", "extraArgs")
	case root.Kind == yaml.MappingNode && slices.ContainsFunc(root.Content, func(n *yaml.Node) bool { return keyOfK3s.MatchString(n.Value) }):
		appended, _ := field(root, "etcd-arg+")
		w.readArguments(root, k3s, `- "%s=%v"`, cmp.Or(appended.Value, "etcd-arg"))
	default:
		first := len(w.options)
		w.walk(root, true)
		for i := first; i < len(w.options) && textOf(root, "kind") == "Pod"; i++ {
			w.options[i].owner = kubelet
		}
	}
}

// readArguments reads the arguments that an owner passes to etcd. They are below a path of keys, which can be missing.
func (w *yamlWalker) readArguments(n *yaml.Node, o *owner, pattern string, path ...string) {
	f, column, first := form{spelling: asKey, owner: o}, 1, len(w.options)
	for _, name := range path {
		f.head = append(f.head, indented(name+":", column))
		_, n = field(n, name)
		column += 2
		if n.Content != nil && n.Style&yaml.FlowStyle == 0 {
			column = n.Column
		}
	}
	f.pattern = indented(pattern, column)
	w.options = append(w.options, option{})
	if n.Kind == yaml.ScalarNode { // k3s accepts one argument without a list
		n = &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{n}, Column: 1}
	}
	w.walk(n, false)
	if last := w.options[len(w.options)-1]; n.Style&yaml.FlowStyle != 0 && last.key != "" {
		f.head, f.pattern = nil, last.pattern
	}
	for i := first; i < len(w.options); i++ {
		w.options[i].form = f
	}
}

func indented(text string, column int) string {
	space := strings.Repeat(" ", column-1)
	return space + strings.ReplaceAll(text, "\n", "\n"+space)
}

// add records a setting in a mapping or a list. The two patterns are for YAML's block style and for JSON.
func (w *yamlWalker) add(in *yaml.Node, name, value string, line int, block, flow string) {
	key, spelling := etcdKey(name)
	if !slices.Contains(knownInEtcd, key) {
		return
	}
	pattern := flow
	if in.Style&yaml.FlowStyle == 0 {
		pattern = indented(block, in.Column)
	}
	w.options = append(w.options, option{entry{key: key, value: value, line: line}, form{spelling: spelling, pattern: pattern}})
}

func (w *yamlWalker) walk(n *yaml.Node, isRoot bool) {
	switch n.Kind {
	case yaml.MappingNode:
		value := `"%v"`
		if isRoot { // etcd's own file needs numbers, and the other programs need strings
			value = "%v"
		}
		for pair := range slices.Chunk(n.Content, 2) {
			if name := pair[0].Value; name != "annotations" && name != "status" { // they can repeat earlier settings
				w.add(n, name, cmp.Or(pair[1].Alias, pair[1]).Value, pair[0].Line, "%s: "+value, `"%s": `+value+",")
				w.walk(pair[1], false)
			}
		}
	case yaml.SequenceNode:
		w.walkList(n)
	case yaml.ScalarNode:
		w.readText(n)
	}
}

func (w *yamlWalker) walkList(list *yaml.Node) {
	for i, item := range list.Content {
		if item.Kind != yaml.ScalarNode || strings.ContainsAny(item.Value, " \n") {
			if name, value := textOf(item, "name"), textOf(item, "value"); value != "" || strings.HasPrefix(name, "ETCD_") { // a volume has only a name
				w.add(list, name, value, item.Line, "- name: %s\n  value: \"%v\"", `{"name": "%s", "value": "%v"},`)
			}
			w.walk(item, false)
			continue
		}
		name, value, joined := strings.Cut(item.Value, "=")
		if !joined && i+1 < len(list.Content) && !strings.HasSuffix(name, "pre-vote") {
			value = list.Content[i+1].Value
		}
		if joined || strings.HasPrefix(name, "-") {
			w.add(list, name, value, item.Line, "- %s=%v", `"%s=%v",`)
		}
	}
}

// readText reads a string that holds a command, or another document as in a ConfigMap.
func (w *yamlWalker) readText(n *yaml.Node) {
	var inner []option
	if w.depth < 2 && strings.Contains(n.Value, "\n") {
		inner, _ = optionsInYAML(n.Value, w.depth+1)
	}
	if inner == nil && strings.ContainsAny(n.Value, " =") {
		inner = optionsInWords(n.Value, false)
	}
	for _, o := range inner {
		o.line += n.Line
		if n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) == 0 {
			o.line = n.Line
		}
		w.options = append(w.options, o)
	}
}
