"""The program that a project begins with: the workshop's echo server, which answers `request` instead."""

from __future__ import annotations

import re

from dslab.lessons.any_language.starting import starter_cell

_ABOUT = 'The answer to a client\'s command. So far it is always "ok", and the other servers are told nothing.'
# By suffix: the file, the line that answers, the line before which `run` stands, and `run`.
_PARTS = {
    "py": ("main.py", 'reply(src, body, result=run(src, body["command"]))', "def handle(",
           f'def run(client, command):\n    # {_ABOUT}\n    return "ok"\n\n'),
    "go": ("main.go", 'reply(src, body, Body{"result": run(src, body["command"].(string))})', "func handle(",
           f'// {_ABOUT}\nfunc run(client, command string) any {{\n\treturn "ok"\n}}\n\n'),
    "js": ("main.js", "reply(src, body, { result: run(src, body.command) });", "function handle(",
           f'// {_ABOUT}\nfunction run(client, command) {{\n  return "ok";\n}}\n\n'),
    "java": ("Main.java", 'reply(src, body, Map.of("result", run(src, (String) body.get("command"))));',
             "    static synchronized void handle(",
             f'    // {_ABOUT}\n    static Object run(String client, String command) {{\n'
             '        return "ok";\n    }\n\n'),
    "rs": ("main.rs", '{\n                let result = self.run(src, body.get("command").text());\n'
           '                self.reply(src, body, &format!(r#""result": {result}"#));\n            }', "    fn handle(",
           f'    // {_ABOUT}\n    fn run(&mut self, _client: &str, _command: &str) -> String {{\n'
           '        r#""ok""#.into() // as JSON\n    }\n\n'),
}


def program_files(language: str) -> dict[str, str]:
    """The text of each file, by its name.

    Raises:
        DslabError: there is no starter in this language.
    """
    magic, _, text = starter_cell(language).partition("\n")
    suffix = magic.rpartition(".")[2]
    file, answer, place, run = _PARTS[suffix]
    text = re.sub(r'.*"topology"(.*reply\(.*|.*\n.*)\n', "", text)
    text = re.sub(r'(self\.)?reply\(src, body, .*echo.*', lambda _: answer, text).replace('"echo"', '"request"')
    files = {file: text.replace(place, run + place)}
    return files | ({"go.mod": "module server\n\ngo 1.21\n"} if suffix == "go" else {})
