"""The Help menu and the course's relative links work in a browser alone."""

import pytest

from tests.browser.help_pages import dead_links, walk_through_help
from tests.lite.visit import opened, served

pytestmark = [pytest.mark.needs("chromium"), pytest.mark.timeout(900)]


def test_every_link_leads_somewhere(publish, playwright, tmp_path):
    site = publish(tmp_path / "site")
    with served(site) as server, opened(playwright, tmp_path / "profile") as page:
        page.goto(f"{server.url}lab/lab/index.html")
        walk_through_help(page)
        assert dead_links(page, f"{server.url}lab/files", f"{server.url}lab/dslab-manual") == []
