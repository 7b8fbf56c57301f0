// Package node speaks Maelstrom's protocol: each message is a line of JSON on standard input or output.
package node

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"sync"
	"time"
)

// Fields is the body of a message that is sent.
type Fields map[string]any

// Error is an answer of the type "error", or a timeout.
type Error struct {
	Code int
	Text string
}

func (e *Error) Error() string { return fmt.Sprintf("error %d: %s", e.Code, e.Text) }

// Error codes of the protocol.
const (
	Timeout            = 0
	NotSupported       = 10
	Crash              = 13
	KeyDoesNotExist    = 20
	PreconditionFailed = 22
)

// HasCode reports whether err is an Error with this code.
func HasCode(err error, code int) bool {
	var e *Error
	return errors.As(err, &e) && e.Code == code
}

type header struct {
	Type      string `json:"type"`
	MsgID     int    `json:"msg_id"`
	InReplyTo int    `json:"in_reply_to"`
	Error
}

type handler func(from string, body []byte) (Fields, error)

// Node is one process of a cluster.
type Node struct {
	// ID is set before any other handler runs.
	ID       string
	handlers map[string]handler

	mu      sync.Mutex
	lastID  int
	waiting map[int]chan []byte
}

// New returns a node that answers "init".
func New() *Node {
	n := &Node{handlers: map[string]handler{}, waiting: map[int]chan []byte{}}
	Handle(n, "init", func(_ string, request struct {
		NodeID string `json:"node_id"`
	}) (Fields, error) {
		n.ID = request.NodeID
		return nil, nil
	})
	return n
}

// Handle sets the function that answers requests of one type. Each request runs in its own goroutine.
func Handle[R any](n *Node, kind string, answer func(from string, request R) (Fields, error)) {
	n.handlers[kind] = func(from string, body []byte) (Fields, error) {
		var request R
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, err
		}
		return answer(from, request)
	}
}

// Run handles messages until standard input ends.
func (n *Node) Run() {
	input := json.NewDecoder(bufio.NewReader(os.Stdin))
	for input.More() {
		var message struct {
			Src  string
			Body json.RawMessage
		}
		var head header
		if err := errors.Join(input.Decode(&message), json.Unmarshal(message.Body, &head)); err != nil {
			log.Fatal(err)
		}
		if head.InReplyTo == 0 {
			go n.serve(message.Src, head, message.Body)
		} else if caller := n.takeCaller(head.InReplyTo); caller != nil {
			caller <- message.Body
		}
	}
}

// Call sends a request, and decodes the answer into result unless that is nil. It waits for at most a second.
func (n *Node) Call(to string, request Fields, result any) error {
	answer := make(chan []byte, 1)
	n.mu.Lock()
	n.lastID++
	id := n.lastID
	n.waiting[id] = answer
	n.mu.Unlock()
	defer n.takeCaller(id)

	request["msg_id"] = id
	n.send(to, request)
	select {
	case <-time.After(time.Second):
		return &Error{Timeout, to + " did not answer"}
	case body := <-answer:
		var head header
		if err := json.Unmarshal(body, &head); err != nil {
			return err
		}
		if head.Type == "error" {
			return &head.Error
		}
		if result == nil {
			return nil
		}
		return json.Unmarshal(body, result)
	}
}

func (n *Node) takeCaller(id int) chan []byte {
	n.mu.Lock()
	defer n.mu.Unlock()
	caller := n.waiting[id]
	delete(n.waiting, id)
	return caller
}

func (n *Node) serve(from string, head header, body []byte) {
	reply := Fields{"type": head.Type + "_ok", "in_reply_to": head.MsgID}
	if handle := n.handlers[head.Type]; handle == nil {
		reply["type"], reply["code"] = "error", NotSupported
	} else if fields, err := handle(from, body); err != nil {
		// This code leaves open whether the request had an effect.
		reply["type"], reply["code"], reply["text"] = "error", Crash, err.Error()
	} else {
		for name, value := range fields {
			reply[name] = value
		}
	}
	n.send(from, reply)
}

func (n *Node) send(to string, body Fields) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(Fields{"src": n.ID, "dest": to, "body": body}); err != nil {
		log.Fatal(err)
	}
}
