// Tickets on Raft. Every command goes through the log, and a buy that is applied twice changes nothing.
package main

import (
	"encoding/json"
	"os"
	"strings"
	"time"

	"tickets/raft"
)

type line struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

type request struct {
	Type    string   `json:"type"`
	ID      int      `json:"msg_id"`
	Command string   `json:"command"`
	Me      string   `json:"node_id"`
	All     []string `json:"node_ids"`
}

var me string
var owners = map[string]string{}

func send(dest string, body any) {
	text, _ := json.Marshal(body)
	json.NewEncoder(os.Stdout).Encode(line{me, dest, text})
}

func apply(entry raft.Entry, answer bool) {
	var result any = owners
	if seat, buys := strings.CutPrefix(entry.Command, "buy "); buys {
		if owners[seat] == "" {
			owners[seat] = entry.Client
		}
		result = owners[seat]
	}
	if answer && entry.Client != "" {
		send(entry.Client, map[string]any{"type": "request_ok", "in_reply_to": entry.Number, "result": result})
	}
}

func main() {
	lines := make(chan line)
	go func() {
		for input := json.NewDecoder(os.Stdin); ; {
			var one line
			if input.Decode(&one) != nil {
				os.Exit(0)
			}
			lines <- one
		}
	}()
	var server *raft.Server
	timer := time.NewTimer(time.Hour)
	for {
		select {
		case <-timer.C:
			server.Timeout()
		case one := <-lines:
			var body request
			json.Unmarshal(one.Body, &body)
			switch body.Type {
			case "init":
				me = body.Me
				server = raft.New(me, body.All, timer, send, apply)
				send(one.Src, map[string]any{"type": "init_ok", "in_reply_to": body.ID})
			case "request":
				if !server.Propose(raft.Entry{Client: one.Src, Number: body.ID, Command: body.Command}) {
					send(one.Src, map[string]any{"type": "error", "in_reply_to": body.ID, "leader": server.Leader})
				}
			default:
				var m raft.Message
				json.Unmarshal(one.Body, &m)
				server.Receive(one.Src, m)
			}
		}
	}
}
