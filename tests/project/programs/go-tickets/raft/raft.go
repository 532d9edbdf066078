// Package raft replicates a log on three servers.
package raft

import (
	"fmt"
	"math/rand"
	"os"
	"time"
)

type Entry struct {
	Term    int    `json:"t"`
	Client  string `json:"c"`
	Number  int    `json:"n"`
	Command string `json:"x"`
}

type Message struct {
	Type    string  `json:"type"`
	Term    int     `json:"term"`
	Index   int     `json:"index,omitempty"`
	LogTerm int     `json:"log_term,omitempty"`
	Commit  int     `json:"commit,omitempty"`
	Entries []Entry `json:"entries,omitempty"`
	Ok      bool    `json:"ok,omitempty"`
}

type Server struct {
	saved
	Leader, me, role string
	peers            []string
	commit           int
	next             map[string]int
	timer            *time.Timer
	send             func(string, any)
	apply            func(Entry, bool)
}

func New(me string, all []string, timer *time.Timer, send func(string, any), apply func(Entry, bool)) *Server {
	s := &Server{me: me, timer: timer, send: send, apply: apply, next: map[string]int{}}
	for _, name := range all {
		if name != me {
			s.peers = append(s.peers, name)
		}
	}
	s.load()
	s.become("follower")
	s.wait()
	return s
}

func (s *Server) become(role string) {
	s.role = role
	fmt.Fprintf(os.Stderr, "dslab: {\"role\": %q, \"term\": %d}\n", role, s.Term)
}

func (s *Server) wait() { s.timer.Reset(time.Duration(150+rand.Intn(150)) * time.Millisecond) }

func (s *Server) last() int { return len(s.Log) - 1 }

func (s *Server) Timeout() {
	if s.role == "leader" {
		s.replicate()
		return
	}
	s.Term, s.Vote, s.Leader = s.Term+1, s.me, ""
	s.save()
	s.become("candidate")
	for _, peer := range s.peers {
		s.send(peer, Message{Type: "vote", Term: s.Term, Index: s.last(), LogTerm: s.Log[s.last()].Term})
	}
	s.wait()
}

func (s *Server) Propose(entry Entry) bool {
	if s.role == "leader" {
		entry.Term = s.Term
		s.Log = append(s.Log, entry)
		s.save()
		s.replicate()
	}
	return s.role == "leader"
}

func (s *Server) replicate() {
	for _, peer := range s.peers {
		before := s.next[peer] - 1
		s.send(peer, Message{"append", s.Term, before, s.Log[before].Term, s.commit, s.Log[before+1:], false})
	}
	s.timer.Reset(50 * time.Millisecond)
}

func (s *Server) commitUpTo(index int) {
	for s.commit < index {
		s.commit++
		s.apply(s.Log[s.commit], s.role == "leader")
	}
}

func (s *Server) Receive(from string, m Message) {
	if m.Term > s.Term {
		if s.role == "leader" {
			s.wait()
		}
		s.Term, s.Vote, s.Leader = m.Term, "", ""
		s.save()
		s.become("follower")
	}
	switch current := m.Term == s.Term; {
	case m.Type == "vote":
		own := s.Log[s.last()].Term
		if current && (s.Vote == "" || s.Vote == from) && (m.LogTerm > own || m.LogTerm == own && m.Index >= s.last()) {
			s.Vote = from
			s.save()
			s.wait()
			s.send(from, Message{Type: "voted", Term: s.Term})
		}
	case m.Type == "voted" && current && s.role == "candidate":
		s.Leader = s.me
		s.become("leader")
		for _, peer := range s.peers {
			s.next[peer] = len(s.Log)
		}
		s.Propose(Entry{})
	case m.Type == "append":
		index, ok := s.commit, false
		if current {
			index, ok = s.append(from, m)
		}
		s.send(from, Message{Type: "appended", Term: s.Term, Index: index, Ok: ok})
	case m.Type == "appended" && current && s.role == "leader":
		s.next[from] = min(m.Index, s.last()) + 1
		if m.Ok && s.Log[m.Index].Term == s.Term {
			s.commitUpTo(m.Index)
		}
	}
}

func (s *Server) append(leader string, m Message) (int, bool) {
	if s.role != "follower" {
		s.become("follower")
	}
	s.Leader = leader
	s.wait()
	if m.Index > s.last() || s.Log[m.Index].Term != m.LogTerm {
		return s.commit, false
	}
	for i, entry := range m.Entries {
		if at := m.Index + 1 + i; at > s.last() || s.Log[at].Term != entry.Term {
			s.Log = append(s.Log[:at], m.Entries[i:]...)
			s.save()
			break
		}
	}
	s.commitUpTo(min(m.Commit, m.Index+len(m.Entries)))
	return m.Index + len(m.Entries), true
}
