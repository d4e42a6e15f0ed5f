package scenario

import "raftzab/internal/text/tomltree"

// Cases, sweeps and flags are applied to the tree of a file, so each problem of a cell can be traced to the line that causes
// it. Most files here handle such trees, and therefore use these short names.
type (
	origin     = tomltree.Origin
	node       = tomltree.Node
	table      = tomltree.Table
	step       = tomltree.Step
	assignment = tomltree.Assignment
)

func join(path, name string) string     { return tomltree.Join(path, name) }
func element(path string, i int) string { return tomltree.Element(path, i) }

// applyProduct applies the section of a product to the section of its protocol. The product's values win.
func applyProduct(n *node, section string, over *node) {
	root, ok := n.Value.(*table)
	if !ok || over == nil {
		return
	}
	o, ok := over.Value.(*table)
	if !ok {
		return
	}
	if root.Get(section) == nil {
		root.Set(section, &node{At: over.At, Value: tomltree.NewTable()})
	}
	t, ok := root.Get(section).Value.(*table)
	if !ok {
		return
	}
	for _, name := range o.Names {
		c := o.Nodes[name].Clone()
		c.Walk(func(n *node) { n.Product = true })
		t.Set(name, c)
	}
}
