%%program Store.rb
# One file for each key, replaced by rename; a read skips its write-back when the whole quorum agrees.
require "json"
require "securerandom"

$stdout.sync = true

# A version is [counter, random text], so no two writes share one.
Record = Struct.new(:version, :value) do
  def newer_than?(other) = (version <=> other.version).positive?
end
EMPTY = Record.new([0, ""], nil).freeze

module Disk
  def self.load(key)
    Record.new(*JSON.parse(File.read("data/#{key}.json")))
  rescue Errno::ENOENT
    EMPTY
  end

  def self.keep(key, record)
    return unless record.newer_than?(load(key))

    File.open("data/#{key}.tmp", "w") do |file|
      file.write(JSON.generate(record.to_a))
      file.fsync
    end
    File.rename("data/#{key}.tmp", "data/#{key}.json")
    File.open("data", &:fsync)
  end
end

class Server
  Round = Struct.new(:answers, :finish)

  def initialize
    @rounds = {}
  end

  def handle(src, body)
    case body
    in {type: "init", node_id:, node_ids:}
      @me, @all = node_id, node_ids
      Dir.mkdir("data") unless Dir.exist?("data")
      File.open(".", &:fsync)
      reply(src, body, type: "init_ok")
    in {type: "read", key:}
      read(key) do |value|
        next reply(src, body, type: "error", code: 20, text: "no such key") if value.nil?

        reply(src, body, type: "read_ok", value:)
      end
    in {type: "write", key:, value:}
      write(key, value) { reply(src, body, type: "write_ok") }
    in {type: "query", key:, round:}
      post(src, type: "answer", round:, record: Disk.load(key).to_a)
    in {type: "keep", key:, round:, record:}
      Disk.keep(key, Record.new(*record))
      post(src, type: "answer", round:, record: nil)
    in {type: "answer", round:, record:}
      count(round, src, record && Record.new(*record))
    end
  end

  private

  def read(key)
    ask(type: "query", key:) do |records|
      newest = records.max_by(&:version)
      if records.all?(newest)
        yield newest.value
      else
        ask(type: "keep", key:, record: newest.to_a) { yield newest.value }
      end
    end
  end

  def write(key, value, &done)
    ask(type: "query", key:) do |records|
      version = [records.map { _1.version.first }.max + 1, SecureRandom.hex(8)]
      ask(type: "keep", key:, record: [version, value], &done)
    end
  end

  def ask(**body, &finish)
    round = SecureRandom.hex(8)
    @rounds[round] = Round.new({}, finish)
    @all.each { |server| post(server, round:, **body) }
  end

  def count(id, server, record)
    round = @rounds[id] or return
    round.answers[server] = record
    @rounds.delete(id).finish.call(round.answers.values) if 2 * round.answers.size > @all.size
  end

  def reply(client, request, **body) = post(client, in_reply_to: request[:msg_id], **body)

  def post(dest, **body)
    dest == @me ? handle(@me, body) : puts(JSON.generate({src: @me, dest:, body:}))
  end
end

server = Server.new
$stdin.each_line do |line|
  message = JSON.parse(line, symbolize_names: true)
  server.handle(message[:src], message[:body])
end
