package raft

import (
	"encoding/json"
	"os"
)

type saved struct {
	Term int
	Vote string
	Log  []Entry
}

func (s *saved) load() {
	s.Log = []Entry{{}}
	if text, err := os.ReadFile("state"); err == nil {
		must(json.Unmarshal(text, s))
	}
}

func (s *saved) save() {
	file, err := os.Create("draft")
	must(err)
	must(json.NewEncoder(file).Encode(s))
	must(file.Sync())
	must(file.Close())
	must(os.Rename("draft", "state"))
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
