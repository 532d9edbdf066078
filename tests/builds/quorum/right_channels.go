%%program Store.go
// ---- exercise: whole-quorum (write your answer in this cell) ----
// A goroutine for each request, channels in place of locks, and an append-only file with one fsync for each batch.
package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"io"
	"log"
	"os"
	"time"
)

// A Record is a value with its version (Counter, Nonce). Counter 0 means that the key has no value.
type Record struct {
	Key     int64  `json:"key"`
	Counter int64  `json:"counter"`
	Nonce   string `json:"nonce"`
	Value   int64  `json:"value"`
}

func (r Record) compare(other Record) int {
	if r.Counter != other.Counter {
		return cmp.Compare(r.Counter, other.Counter)
	}
	return cmp.Compare(r.Nonce, other.Nonce)
}

type Body struct {
	Type      string   `json:"type"`
	MsgID     *int64   `json:"msg_id,omitempty"`
	InReplyTo *int64   `json:"in_reply_to,omitempty"`
	NodeID    string   `json:"node_id,omitempty"`
	NodeIDs   []string `json:"node_ids,omitempty"`
	Key       int64    `json:"key,omitempty"`
	Value     *int64   `json:"value,omitempty"`
	Code      *int     `json:"code,omitempty"`
	Round     string   `json:"round,omitempty"`
	Record    *Record  `json:"record,omitempty"`
}

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// A Round collects the records of a majority. Only the router touches heard.
type Round struct {
	id    string
	heard map[string]Record
	done  chan map[string]Record
}

var (
	me      string
	servers []string
	output  = make(chan Message, 64)
	replica = make(chan Message, 64)
	answers = make(chan Message)
	opened  = make(chan *Round)
	closed  = make(chan *Round)
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func nonce() string {
	var random [12]byte
	must(rand.Read(random[:]))
	return hex.EncodeToString(random[:])
}

func send(dest string, body Body) {
	message := Message{me, dest, body}
	switch {
	case dest != me:
		output <- message
	case body.Type == "have":
		answers <- message
	default:
		replica <- message
	}
}

func write() {
	encoder := json.NewEncoder(os.Stdout)
	for message := range output {
		check(encoder.Encode(message))
	}
}

// load reads the file, and cuts off a last line that was written only in part.
func load(file *os.File) map[int64]Record {
	content := must(io.ReadAll(file))
	content = content[:bytes.LastIndexByte(content, '\n')+1]
	check(file.Truncate(int64(len(content))))
	records := map[int64]Record{}
	for lines := bufio.NewScanner(bytes.NewReader(content)); lines.Scan(); {
		var record Record
		check(json.Unmarshal(lines.Bytes(), &record))
		records[record.Key] = record
	}
	return records
}

// keep owns the records. It answers a batch only when all that the answers tell is on the disk.
func keep() {
	file := must(os.OpenFile("store.log", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644))
	records := load(file)
	check(file.Sync())
	folder := must(os.Open("."))
	check(folder.Sync())
	check(folder.Close())
	buffer := bufio.NewWriter(file)
	for first := range replica {
		batch, changed := []Message{first}, false
		for range len(replica) {
			batch = append(batch, <-replica)
		}
		for _, message := range batch {
			if record := *message.Body.Record; record.compare(records[record.Key]) > 0 {
				records[record.Key], changed = record, true
				check(json.NewEncoder(buffer).Encode(record))
			}
		}
		if changed {
			check(buffer.Flush())
			check(file.Sync())
		}
		for _, message := range batch {
			record := records[message.Body.Record.Key]
			send(message.Src, Body{Type: "have", Round: message.Body.Round, Record: &record})
		}
	}
}

// route owns the open rounds, and gives each answer to its own.
func route() {
	rounds := map[string]*Round{}
	for {
		select {
		case round := <-opened:
			rounds[round.id] = round
		case round := <-closed:
			delete(rounds, round.id)
		case message := <-answers:
			if round, ok := rounds[message.Body.Round]; ok {
				round.heard[message.Src] = *message.Body.Record
				if len(round.heard) > len(servers)/2 {
					delete(rounds, round.id)
					round.done <- round.heard
				}
			}
		}
	}
}

// offer gives a record to all servers. It returns the newest record of a majority, and whether they all have it.
func offer(ctx context.Context, record Record) (newest Record, agreed bool, err error) {
	round := &Round{nonce(), map[string]Record{}, make(chan map[string]Record, 1)}
	opened <- round
	defer func() { closed <- round }()
	for _, server := range servers {
		send(server, Body{Type: "offer", Round: round.id, Record: &record})
	}
	select {
	case <-ctx.Done():
		return newest, false, ctx.Err()
	case heard := <-round.done:
		for _, theirs := range heard {
			if theirs.compare(newest) > 0 {
				newest = theirs
			}
		}
		for _, theirs := range heard {
			if theirs.compare(newest) != 0 {
				return newest, false, nil
			}
		}
		return newest, true, nil
	}
}

func serve(client string, request Body) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	record, agreed, err := offer(ctx, Record{Key: request.Key}) // counter 0 replaces nothing, so this only asks
	if request.Type == "write" {
		record, agreed = Record{request.Key, record.Counter + 1, nonce(), *request.Value}, false
	}
	if err == nil && !agreed {
		_, _, err = offer(ctx, record)
	}
	reply := Body{Type: request.Type + "_ok", InReplyTo: request.MsgID}
	unknown, missing := 0, 20
	switch {
	case err != nil:
		reply.Type, reply.Code = "error", &unknown
	case record.Counter == 0:
		reply.Type, reply.Code = "error", &missing
	case request.Type == "read":
		reply.Value = &record.Value
	}
	send(client, reply)
}

func main() {
	go write()
	go keep()
	go route()
	for input := json.NewDecoder(os.Stdin); ; {
		var message Message
		if err := input.Decode(&message); err == io.EOF {
			return
		} else {
			check(err)
		}
		switch body := message.Body; body.Type {
		case "init":
			me, servers = body.NodeID, body.NodeIDs
			send(message.Src, Body{Type: "init_ok", InReplyTo: body.MsgID})
		case "read", "write":
			go serve(message.Src, body)
		case "offer":
			replica <- message
		case "have":
			answers <- message
		}
	}
}
