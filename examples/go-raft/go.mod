module example.com/go-raft

go 1.24

require github.com/hashicorp/raft v1.1.2
