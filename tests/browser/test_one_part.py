"""A section shows one part at a time, and no cell is lost, out of reach or changed unseen."""

from __future__ import annotations

import random
from collections.abc import Callable

import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from playwright.sync_api import Page

from .assertions import expect
from .conftest import IS_CURRENT, OPEN, free_port

NOTEBOOK = "jupyterapp.shell.currentWidget.content"
# The cells that are not hidden are all on the page, in their order, and the selected ones are among them.
DRAWN = f"""() => {{
  const notebook = {NOTEBOOK}, shown = notebook.widgets.filter((cell) => !cell.hasClass("dslab-away"));
  const nodes = [...notebook.viewportNode.children].filter((node) => node.offsetHeight);
  return nodes.length === shown.length && shown.every((cell, i) => cell.node === nodes[i])
    && notebook.widgets.every((cell) => shown.includes(cell) || !notebook.isSelectedOrActive(cell))
    && shown.map((cell) => cell.model.id);
}}"""
AT_TOP = f"""(id) => {{
  const {{ activeCell: {{ model, node }}, outerNode }} = {NOTEBOOK};
  return model.id === id && Math.abs(node.getBoundingClientRect().top - outerNode.getBoundingClientRect().top) < 20;
}}"""
SET_MODE = """(windowingMode) => {
  const factory = jupyterapp.docRegistry.getWidgetFactory("Notebook");
  factory.notebookConfig = { ...factory.notebookConfig, windowingMode };
}"""
# As a JupyterLab would be that builds its cells by a method of another name.
WITHOUT_METHOD = """() => jupyterapp.docRegistry.addWidgetExtension("Notebook", { createNew: ({ content, context }) => {
  content._updateForDeferMode = undefined;
  content._runOnIdleTime = async () => content.widgets.forEach((cell, i) => {
    if (cell.isPlaceholder()) Object.getPrototypeOf(content)._updateForDeferMode.call(content, cell, i);
  });
} }) && null"""
# JupyterLab folds a cell only when it has read that cell's headings.
HOLD_HEADINGS = """() => {
  const parser = jupyterapp.docRegistry.getWidgetFactory("Notebook").rendermime.markdownParser;
  const read = parser.getHeadingTokens, released = new Promise((resolve) => { window.releaseHeadings = resolve; });
  parser.getHeadingTokens = (text) => text.startsWith("####") ? released.then(() => read(text)) : read(text);
  released.then(() => { parser.getHeadingTokens = read; });
}"""
EDITS = ["insert-cell-above", "insert-cell-below", "move-cell-up", "move-cell-down", "delete-cell", "merge-cell-above",
         "merge-cell-below", "extend-marked-cells-above", "extend-marked-cells-below", "undo-cell-action"]


def part(number: int) -> list[str]:
    return [f"why{number}", f"code{number}", f"end{number}"]


@pytest.fixture
def open_section(page: Page, lab_url: str, run_notebook: object) -> Callable[..., str]:
    """A function that opens a renamed section of five parts in the shared page, and returns its path."""
    if not page.url.startswith(lab_url):
        page.goto(f"{lab_url}/lab/workspaces/parts-{free_port()}?reset")
        page.wait_for_function("() => window.jupyterapp?.commands.hasCommand('dslab:go-to')")
        page.evaluate("async () => { await jupyterapp.restored; }")

    def open_it(ours: bool = True, notes: bool = False) -> str:
        cells = [new_markdown_cell("# Title\n[by anchor](#at4) [by heading](#Summary-3)", id="title")]
        for n in range(1, 6):
            heading = f'<a id="at{n}"></a>\n## 9.{n} Topic' + "\n\nText." * 20
            cells += [new_markdown_cell(heading, id=f"why{n}", metadata={"tags": ["why"]}),
                      new_code_cell(f"value{n} = {n}", id=f"code{n}"),
                      new_markdown_cell(f"### Summary {n}\nword{n}", id=f"end{n}")]
        if notes:
            folded = {"jp-MarkdownHeadingCollapsed": True}
            cells[3:3] = [new_markdown_cell("### Notes: why", id="notes", metadata=folded),
                          new_markdown_cell("#### Model" + "\n\nText." * 40, id="model"),
                          new_markdown_cell("#### Proof\nlemma", id="proof")]
        book = new_notebook(cells=cells, metadata={"kernelspec": {"name": "python3", "display_name": "Python 3"}})
        if ours:
            book.metadata.dslab = {"kind": "student", "name": "09-topics"}
        path = f"copy-{free_port()}.ipynb"
        page.evaluate("([path, content]) => jupyterapp.serviceManager.contents.save(path, "
                      "{ type: 'notebook', format: 'json', content })", [path, book])
        page.evaluate(OPEN, path)
        expect(page.get_by_role("link", name="by anchor")).to_be_visible()
        page.wait_for_function(IS_CURRENT, arg=path)
        page.evaluate("() => jupyterapp.shell.currentWidget.sessionContext.ready")
        return path
    return open_it


def command(page: Page, name: str, **arguments: object) -> None:
    page.evaluate("async ([name, args]) => { await jupyterapp.commands.execute(name, args); }", [name, arguments])


def shown(page: Page) -> list[str]:
    return page.wait_for_function(DRAWN).json_value()


def sources(page: Page) -> dict[str, str]:
    return dict(page.evaluate(f"() => {NOTEBOOK}.model.sharedModel.cells.map((cell) => [cell.id, cell.source])"))


def cells_of_each_part(page: Page) -> list[list[str]]:
    """What is shown as each part is chosen in turn. Where only one part is left, there is nothing to choose."""
    chooser, parts = page.get_by_label("Part", exact=True), []
    count = chooser.locator("option").count()
    if count == 1:
        expect(chooser).to_be_disabled()
        return [shown(page)]
    for index in range(count):
        chooser.select_option(index=index)
        parts.append(shown(page))
    return parts


def test_controls_links_contents_and_search_reach_parts_that_were_not_built(page, open_section):
    path = open_section()
    assert shown(page) == ["title", *part(1)]
    assert page.evaluate(f"() => {NOTEBOOK}.widgets.filter((cell) => !cell.isPlaceholder()).length") == 4
    cells = page.evaluate(f"() => {NOTEBOOK}.model.toJSON().cells.map((cell) => [cell.id, cell.source])")
    page.get_by_role("link", name="by anchor").click()
    page.wait_for_function(AT_TOP, arg="why4")
    page.get_by_label("Part", exact=True).select_option("9.1 Topic")
    page.get_by_role("button", name="Next part: 9.2 Topic").press("Enter")
    page.wait_for_function(AT_TOP, arg="why2")
    assert shown(page) == part(2)
    for name, heading in ("next", "why3"), ("previous", "why2"):
        command(page, f"dslab:{name}-part")
        page.wait_for_function(AT_TOP, arg=heading)
    page.keyboard.press("ArrowUp")
    page.get_by_role("link", name="by heading").click()
    page.wait_for_function(AT_TOP, arg="end3")

    command(page, "documentsearch:start", searchText="word5")
    expect(page.locator(".jp-DocumentSearch-index-counter")).to_contain_text("/1")
    page.get_by_role("button", name="Next Match").click()
    expect(page.locator(".jp-Cell .jp-current-match").first).to_be_in_viewport()
    assert shown(page) == part(5)
    command(page, "documentsearch:end")
    command(page, "toc:show-panel")
    page.locator(".jp-tocItem-content", has_text="Summary 2").click()
    page.wait_for_function(AT_TOP, arg="end2")
    page.evaluate("() => jupyterapp.shell.activateById('dslab-course')")  # the page is shared
    for count in (16, 3):
        page.get_by_role("button", name="Show all").click()
        assert len(shown(page)) == count
        page.wait_for_function(AT_TOP, arg="end2")

    page.emulate_media(media="print")
    expect(page.get_by_text("To print them too")).to_be_visible()
    page.emulate_media(media="null")
    command(page, "docmanager:save")
    read = "(path) => jupyterapp.serviceManager.contents.get(path, { content: true })"
    saved = page.evaluate(read, path)["content"]["cells"]
    assert [[cell["id"], cell["source"]] for cell in saved] == cells
    assert {key for cell in saved for key in cell["metadata"]} <= {"tags", "trusted"}


def test_run_all_stays_or_shows_the_error_and_edits_happen_in_sight(page, open_section):
    open_section()
    command(page, "dslab:go-to", cell="code2")
    command(page, "notebook:run-all-cells")
    assert page.evaluate(f"() => {NOTEBOOK}.widgets.at(-2).model.executionCount")
    assert shown(page) == part(2)
    page.evaluate(f"() => {NOTEBOOK}.model.sharedModel.cells[5].setSource('del value4')")
    command(page, "dslab:go-to", cell="code4")
    page.evaluate(f"() => {NOTEBOOK}.activeCell.model.sharedModel.setSource('value4')")
    command(page, "dslab:go-to", cell="code2")
    command(page, "notebook:run-all-cells")
    page.wait_for_function(AT_TOP, arg="code4")

    command(page, "dslab:go-to", cell="end2")
    command(page, "notebook:delete-cell")
    assert shown(page) == part(2)[:2]
    command(page, "dslab:go-to", cell="end3")
    command(page, "notebook:undo-cell-action")
    assert shown(page) == part(2)
    page.locator(".jp-Notebook-footer").click()
    *old, added = shown(page)
    assert old == part(2)
    command(page, "notebook:run-cell-and-select-next")
    assert shown(page) == [*part(2), added, *part(3)]
    command(page, "notebook:select-all")
    assert shown(page) == list(sources(page))

    command(page, "dslab:go-to", cell="code2")
    command(page, "documentsearch:startWithReplace", searchText="value", replaceText="number")
    expect(page.locator(".jp-DocumentSearch-index-counter")).to_contain_text("/5")
    page.get_by_role("button", name="Replace All").click()
    expect(page.locator(".jp-CodeCell:visible", has_text="number")).to_have_count(5)


def test_a_cell_that_moves_into_another_part_is_built_at_once_with_that_part(page, open_section):
    open_section()
    command(page, "dslab:go-to", cell="end2")
    built = page.evaluate(f"""async () => {{
      await jupyterapp.commands.execute("notebook:move-cell-down");
      return {NOTEBOOK}.widgets.filter((cell) => cell.node.isConnected).map((cell) => cell.model.id);
    }}""")
    assert {"end2", *part(3)} <= set(built)


@pytest.mark.parametrize("way", ["button", "link", "search", "keyboard"])
def test_folded_notes_are_built_when_they_are_unfolded(page, open_section, way):
    page.evaluate(HOLD_HEADINGS)
    open_section(notes=True)
    expect(page.locator(".jp-Cell", has_text="Notes: why")).to_be_attached()
    page.evaluate("() => releaseHeadings()")
    expect(page.locator(".jp-Cell", has_text="word1")).to_be_attached()
    assert page.evaluate(f"() => {NOTEBOOK}.widgets.slice(4, 6).every((cell) => cell.isPlaceholder())")
    if way == "button":
        page.locator(".jp-showHiddenCellsButton").click()
    elif way == "link":
        command(page, "dslab:go-to", cell="proof")
        page.wait_for_function(AT_TOP, arg="proof")
    elif way == "search":
        command(page, "documentsearch:start", searchText="lemma")
        expect(page.locator(".jp-DocumentSearch-index-counter")).to_contain_text("/1")
        page.get_by_role("button", name="Next Match").click()
        expect(page.locator(".jp-Cell .jp-current-match").first).to_be_in_viewport()
    else:
        command(page, "dslab:go-to", cell="notes")
        page.keyboard.press("ArrowRight")
    assert shown(page) == ["title", "why1", "code1", "notes", "model", "proof", "end1"]


def test_a_link_into_notes_that_are_not_folded_yet_leaves_them_open(page, open_section):
    page.evaluate(HOLD_HEADINGS)
    open_section(notes=True)
    page.evaluate("() => { jupyterapp.commands.execute('dslab:go-to', { cell: 'proof' }); }")
    page.evaluate("() => releaseHeadings()")
    page.wait_for_function(f"() => !{NOTEBOOK}.widgets[3].headingCollapsed")
    page.wait_for_function(AT_TOP, arg="proof")
    assert shown(page) == ["title", "why1", "code1", "notes", "model", "proof", "end1"]


@pytest.mark.own_page
@pytest.mark.parametrize("link", ['[there]({} "#at4")', '<a href="{}" itemref="#cell-id=why4" title="#1">there</a>',
                                  "[there]({}#cell-id=why4)"])
def test_a_link_from_another_file_reaches_its_cell(page, open_section, link):
    path = open_section()
    page.evaluate("([path, content]) => jupyterapp.serviceManager.contents.save(path, "
                  "{ type: 'file', format: 'text', content })", [f"{path}.md", link.format(path)])
    command(page, "markdownviewer:open", path=f"{path}.md")
    page.locator(f"a[href*='/files/{path}']").click()
    page.wait_for_function(IS_CURRENT, arg=path)
    page.wait_for_function(AT_TOP, arg="why4")


def test_another_notebook_is_left_alone(page, open_section):
    open_section(ours=False)
    expect(page.locator(".jp-Cell", has_text="value5")).to_be_attached()
    expect(page.locator(".dslab-parts, .dslab-next-part, .dslab-away")).to_have_count(0)


@pytest.mark.own_page
@pytest.mark.parametrize("mode", ["default", "full", "defer", "none", "without the method"])
def test_random_edits_lose_no_cell_and_change_no_hidden_one(page, open_section, mode):
    if mode == "without the method":
        page.evaluate(WITHOUT_METHOD)
    elif mode != "default":
        page.evaluate(SET_MODE, mode)
    open_section()
    assert shown(page) == ["title", *part(1)]
    chance, original = random.Random(mode), sources(page)
    edits = chance.sample(EDITS * 2, 2 * len(EDITS))
    steps = [("why3", "move-cell-up"), ("why5", "delete-cell"), ("end1", "merge-cell-below")]
    for cell, edit in steps + [(None, edit) for edit in edits]:
        before = sources(page)
        if cell or chance.random() < 0.7:
            command(page, "dslab:go-to", cell=cell or chance.choice(list(before)))
        hidden = before.keys() - shown(page)
        command(page, f"notebook:{edit}")
        after, in_sight = sources(page), shown(page)
        if edit != "undo-cell-action":
            assert all(after.get(cell) == before[cell] for cell in hidden), edit
        assert after.keys() - before.keys() <= set(in_sight), edit

    assert [cell for cells in cells_of_each_part(page) for cell in cells] == list(sources(page))
    while page.evaluate(f"() => {NOTEBOOK}.model.sharedModel.canUndo()"):
        command(page, "notebook:undo-cell-action")
    command(page, "dslab:show-all", all=True)
    assert shown(page) == list(original)
    assert sources(page) == original
    command(page, "dslab:show-all", all=False)
    assert cells_of_each_part(page) == [["title", *part(1)], *map(part, range(2, 6))]
