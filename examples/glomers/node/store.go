package node

// Store is a client of a key-value service, such as "lin-kv", whose values have the type V.
type Store[V any] struct {
	Node    *Node
	Service string
}

// Read returns the value of a key, or the zero value if the key does not exist.
func (s Store[V]) Read(key string) (V, error) {
	var answer struct{ Value V }
	err := s.Node.Call(s.Service, Fields{"type": "read", "key": key}, &answer)
	if HasCode(err, KeyDoesNotExist) {
		err = nil
	}
	return answer.Value, err
}

// Write sets the value of a key.
func (s Store[V]) Write(key string, value V) error {
	return s.Node.Call(s.Service, Fields{"type": "write", "key": key, "value": value}, nil)
}

// Update changes the value of a key with compare-and-set, and returns the new value. It begins again if another writer was faster.
func (s Store[V]) Update(key string, change func(V) V) (V, error) {
	for {
		old, err := s.Read(key)
		if err != nil {
			return old, err
		}
		next := change(old)
		request := Fields{"type": "cas", "key": key, "from": old, "to": next, "create_if_not_exists": true}
		if err := s.Node.Call(s.Service, request, nil); !HasCode(err, PreconditionFailed) {
			return next, err
		}
	}
}
