package hosts

import (
	"bufio"
	"context"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"raftzab/internal/machine/launch"
	"raftzab/internal/text/escape"
)

// Requests are a stream of gobs, which begins with the byte beginRequests. Replies are lines of JSON, because a decoder of
// gobs must trust its input.
const (
	beginRequests = '!'
	maxLine       = 1 << 20
	chunkSize     = 256 << 10 // the most bytes of a file or a pipe in one message
)

// silence is how long an end may send nothing before it counts as lost.
const silence = 10 * time.Second

// A request asks an agent for an operation.
type request struct {
	ID      uint64
	Cluster uint32 // the operations of one cluster run in order; 0 for the others, which run concurrently
	Due     int64  // the earliest time for the operation, on the host's clock
	Op      operation
}

// An operation runs in the agent. Its cluster is nil if the request has none.
type operation interface {
	do(*agent, *cluster) (reply, error)
}

func init() {
	for _, op := range []operation{ping{}, leave{}, join{}, measureDelays{}, measureDisk{}, findJava{}, runCommand{},
		describeSocket{}, consumed{},
		findOwn{}, takeFromCache{}, appendToFile{}, addToCache{}, listFiles{}, readFile{},
		openCluster{}, closeCluster{}, inject{}, setPower{}, setTap{}, beginTrial{}, endTrial{}, takeNotes{},
		startProcess{}, signalProcess{}, writeToProcess{}} {
		gob.Register(op)
	}
}

// A replyKind says what the ID of a reply names.
type replyKind uint8

const (
	answer  replyKind = iota // a request
	output                   // a process, which has written Data to standard output or standard error
	events                   // a process, which has written Data to its pipe
	exited                   // a process
	delayed                  // a cluster, whose slow disk has delayed a sync
	tapped                   // a cluster, whose server has sent the packet Data
	silent                   // an end of the tunnel, from which nothing arrives
	alive                    // nothing
)

// A reply is a message of an agent.
type reply struct {
	Kind replyKind `json:",omitzero"`
	ID   uint64
	At   int64 // when it happened, or when the operation began, on the host's clock

	Err         string `json:",omitzero"`
	Unsupported bool   `json:",omitzero"` // Err is errors.ErrUnsupported

	Data   []byte          `json:",omitzero"` // of output, events, tapped, runCommand and readFile
	Exit   launch.Exit     `json:",omitzero"` // of exited
	Delays []time.Duration `json:",omitzero"` // of measureDelays
	Disk   diskReply       `json:",omitzero"` // of measureDisk
	Java   javaReply       `json:",omitzero"` // of findJava
	Own    ownReply        `json:",omitzero"` // of findOwn
	Files  []string        `json:",omitzero"` // of listFiles
	Notes  []string        `json:",omitzero"` // of takeNotes
	Socket socketReply     `json:",omitzero"` // of describeSocket
	Trial  trialReply      `json:",omitzero"` // of endTrial
}

type (
	diskReply struct {
		Median  time.Duration
		Summary string
	}
	javaReply struct{ Command, Version string }
	ownReply  struct{ Path, Sum string }
)

// cleanTexts cleans every string of a reply. A test finds one that is missing here.
func (r *reply) cleanTexts() {
	for _, text := range []*string{&r.Err, &r.Exit.Text, &r.Disk.Summary, &r.Java.Command, &r.Java.Version,
		&r.Own.Path, &r.Own.Sum} {
		*text = clean(*text)
	}
	for _, texts := range [][]string{r.Files, r.Notes} {
		for i := range texts {
			texts[i] = clean(texts[i])
		}
	}
}

// readReplies passes each reply to a function, with its texts cleaned, until the input or the function fails.
func readReplies(in io.Reader, use func(*reply) error) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		var r reply
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			return fmt.Errorf("its agent has sent an invalid message: %s", clean(err.Error()))
		}
		r.cleanTexts()
		if err := use(&r); err != nil {
			return err
		}
	}
	return lines.Err()
}

// clean turns a host's text into one short line without control characters.
func clean(text string) string { return escape.Line(fmt.Sprintf("%.500s", text)) }

// writeAll encodes the messages of a queue until ctx ends or a write fails. It flushes whenever the queue is empty.
func writeAll[T any](ctx context.Context, queue <-chan T, out *bufio.Writer, encode func(any) error) (err error) {
	for err == nil {
		select {
		case m := <-queue:
			err = encode(m)
		case <-ctx.Done():
			return nil
		}
		if err == nil && len(queue) == 0 {
			err = out.Flush()
		}
	}
	return err
}

// A watchedReader restarts a timer whenever bytes arrive.
type watchedReader struct {
	io.Reader
	timer *time.Timer
}

func (w watchedReader) Read(b []byte) (int, error) {
	defer w.timer.Reset(silence)
	return w.Reader.Read(b)
}
