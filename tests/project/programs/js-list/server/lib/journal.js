const fs = require("node:fs");
const { promisify } = require("node:util");

// The commands that each server has taken, in a file that only grows.
exports.Journal = class {
  constructor(path) {
    this.file = fs.openSync(path, "a");
    this.taken = {};
    for (const line of fs.readFileSync(path, "utf8").split("\n").filter(Boolean)) {
      const [server, commands] = JSON.parse(line);
      this.of(server).push(...commands);
    }
  }

  of(server) {
    return (this.taken[server] ??= []);
  }

  async add(server, commands) {
    if (!commands.length) return;
    fs.writeSync(this.file, JSON.stringify([server, commands]) + "\n");
    await promisify(fs.fsync)(this.file);
    this.of(server).push(...commands);
  }
};
