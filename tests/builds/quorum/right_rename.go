%%program Store.go
// One loop, and one file that is written anew and renamed. Equal counters are ordered by their values.
package main

import (
	"encoding/json"
	"os"
)

type Entry struct {
	Counter int `json:"counter"`
	Value   int `json:"value"`
}

func (a Entry) newer(b Entry) bool {
	return a.Counter > b.Counter || a.Counter == b.Counter && a.Value > b.Value
}

type Body struct {
	Type    string   `json:"type"`
	MsgID   int      `json:"msg_id"`
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
	Key     int      `json:"key"`
	Value   int      `json:"value"`
	Round   [2]int   `json:"round"`
	Entry   Entry    `json:"entry"`
}

type Job struct {
	client  string
	request Body
	storing bool
	best    Entry
	heard   map[string]bool
}

var disk = struct {
	Starts int
	Data   map[int]Entry
}{Data: map[int]Entry{}}
var me string
var servers []string
var jobs = map[[2]int]*Job{}
var rounds int

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func save() {
	file, err := os.Create("next")
	must(err)
	must(json.NewEncoder(file).Encode(disk))
	must(file.Sync())
	must(file.Close())
	must(os.Rename("next", "state"))
}

func send(dest string, body map[string]any) {
	must(json.NewEncoder(os.Stdout).Encode(map[string]any{"src": me, "dest": dest, "body": body}))
}

func begin(job *Job, kind string) {
	rounds++
	round := [2]int{disk.Starts, rounds}
	job.heard, jobs[round] = map[string]bool{}, job
	for _, server := range servers {
		send(server, map[string]any{"type": kind, "round": round, "key": job.request.Key, "entry": job.best})
	}
}

func finish(job *Job) {
	reply := map[string]any{"type": job.request.Type + "_ok", "in_reply_to": job.request.MsgID}
	if job.request.Type == "read" && job.best.Counter == 0 {
		reply["type"], reply["code"] = "error", 20
	} else if job.request.Type == "read" {
		reply["value"] = job.best.Value
	}
	send(job.client, reply)
}

func handle(src string, body Body) {
	switch body.Type {
	case "init":
		me, servers = body.NodeID, body.NodeIDs
		if saved, err := os.ReadFile("state"); err == nil {
			must(json.Unmarshal(saved, &disk))
		}
		disk.Starts++
		save()
		send(src, map[string]any{"type": "init_ok", "in_reply_to": body.MsgID})
	case "read", "write":
		begin(&Job{client: src, request: body}, "query")
	case "query", "store":
		if body.Entry.newer(disk.Data[body.Key]) {
			disk.Data[body.Key] = body.Entry
			save()
		}
		send(src, map[string]any{"type": "have", "round": body.Round, "entry": disk.Data[body.Key]})
	case "have":
		job := jobs[body.Round]
		if job == nil {
			return
		}
		job.heard[src] = true
		if !job.storing && body.Entry.newer(job.best) {
			job.best = body.Entry
		}
		if len(job.heard) <= len(servers)/2 {
			return
		}
		delete(jobs, body.Round)
		if job.storing {
			finish(job)
			return
		}
		if job.storing = true; job.request.Type == "write" {
			job.best = Entry{job.best.Counter + 1, job.request.Value}
		}
		begin(job, "store")
	}
}

func main() {
	for input := json.NewDecoder(os.Stdin); ; {
		var message struct {
			Src  string
			Body Body
		}
		if input.Decode(&message) != nil {
			return
		}
		handle(message.Src, message.Body)
	}
}
