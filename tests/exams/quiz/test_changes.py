"""Listings and changes of one line, in each language that a build accepts."""

import pytest

from dslab.exams.quiz.changes import Change, changes_by_line, listing

IN_BRACKETS = "f() {\n  if (a < b && c) { // why\n    save(a); /* so */\n  }\n}"
PROGRAMS = {
    "a.py": ("def f():\n  if a < b and c:  # why\n    save(a)  # so\n", "  if {}:", "and", "True", "False"),
    "a.go": ("func f() {\n  if a < b && c { // why\n    save(a) /* so */\n  }\n}", "  if {} {{", "&&", "true", "false"),
    "a.rs": ("fn f() {\n  if a < b && c { // why\n    save(a); /* so */\n  }\n}", "  if {} {{", "&&", "true", "false"),
    "a.rb": ("def f\n  if a < b && c # why\n    save(a) # so\n  end\nend", "  if {}", "&&", "true", "false"),
} | {
    f"a.{suffix}": (IN_BRACKETS, "  if ({}) {{", "&&", "true", "false")
    for suffix in ("js", "mjs", "cjs", "java", "c", "h", "cpp", "cc", "hpp")
}


def changed(name, text):
    return {changes[0].line: {change.new for change in changes} for changes in changes_by_line(name, text)}


@pytest.mark.parametrize("name", PROGRAMS)
def test_operators_conditions_and_statements_are_changed(name):
    text, form, both, *constants = PROGRAMS[name]
    either = {"and": "or", "&&": "||"}[both]
    conditions = [f"a <= b {both} c", f"a < b {either} c", "a < b", "c", *constants]
    assert changed(name, text) == {2: set(map(form.format, conditions)), 3: {""}}


@pytest.mark.parametrize("name", PROGRAMS)
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_listing_drops_comments_and_keeps_line_numbers(name, newline):
    text = PROGRAMS[name][0].replace("\n", newline)
    lines = listing(name, text)
    assert len(lines) == len(text.split("\n"))
    assert lines[2].rstrip(";") == "    save(a)"
    assert "why" not in lines[1]


def test_docstrings_are_dropped_and_strings_are_never_changed():
    text = 'def f():\n    """Says\n    a < b."""\n    return "a < b # and c"'
    assert listing("a.py", text) == ["def f():", "", "", '    return "a < b # and c"']
    assert changed("a.py", text) == {4: {""}}


def test_ruby_cell_keeps_its_first_line_and_its_own_operators():
    text = "%%program Store.rb\n# note\ndef f\n  return unless (a <=> b).zero?\n  @x ||= y\nend"
    assert listing("Store.rb", text)[:2] == ["%%program Store.rb", ""]
    assert changed("Store.rb", text) == {4: {"  return unless true", "  return unless false", ""}, 5: {""}}


def test_lines_that_end_a_loop_are_left_alone():
    text = "def f():\n    while self.done < n:\n        self.done += 1\n        run()\n    self.done = 0"
    assert set(changed("a.py", text)) == {4, 5}


def test_half_a_statement_is_not_left_out():
    assert changed("a.py", "def f():\n    send(a,\n         g(b))") == {}


def test_data_files_are_listed_but_not_changed():
    assert listing("go.mod", "module a // b\n") == ["module a // b", ""]
    assert changed("go.mod", "  a = b < c") == {}


def test_change_touches_one_line_of_one_file():
    files = {"a.py": "if a:\n    b()  # c\nd()", "b.go": "x\ny()"}
    assert Change("a.py", 2, "    b()", "").applied_to(files) == files | {"a.py": "if a:\n    pass\nd()"}
    assert Change("b.go", 2, "y()", "").applied_to(files) == files | {"b.go": "x\n"}
