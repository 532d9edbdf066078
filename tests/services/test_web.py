"""The small web. Each test with `visit` runs with the HTTP visitor and with a real browser, which must agree."""

import socket
import ssl
from contextlib import closing
from http.client import HTTPSConnection
from urllib.parse import quote

import flask
import pytest

from dslab.services.web import VisitError, Web, get, post
from dslab.services.web.browser import close_browsers, real_browser

FORM = """<title>Shop</title><h1>Hello, <b>you</b>!</h1><a href="/go?to=/echo"> A <i>link</i></a>
<form method=post action="/order?x=1"><input type=hidden name=csrf value="a&amp;b"><input name=what>
<input type=checkbox name=no><button name=say value=yes>Order</button><input type=submit value=Other></form>
<form action="/echo?lost=1"><input name=q value=old><button>Search</button></form><a href="file:///none">File</a>"""
IGNORED = {"Refresh": "0;/loop", "Content-Security-Policy": "form-action 'none'"}


def small_web():
    app = flask.Flask("shop")
    app.config["PROPAGATE_EXCEPTIONS"] = True
    request = flask.request
    for path, view in {
        "/": lambda: (FORM, {"Set-Cookie": "id=7; Secure; HttpOnly; SameSite=Lax; Path=/"} | IGNORED),
        "/order": lambda: flask.redirect(post("https://bank.test/pay", data={"sum": 3}).json()["next"], 303),
        "/pay": lambda: {"next": "https://shop.test/echo?paid=1"},
        "/echo": lambda: f"id is {request.cookies.get('id')}",
        "/go": lambda: flask.redirect(request.args["to"]),
        "/get": lambda: get(request.args["to"]).text,
        "/show": lambda: request.args["html"],
        "/empty": lambda: ("", int(request.args["status"])),
        "/loop": lambda: flask.redirect("/loop"),
        "/itself": lambda: get(request.url).text,
        "/endless": lambda: flask.Response(iter(lambda: "x" * 100_000, None)),
        "/raise": lambda: 1 / 0,
    }.items():
        app.add_url_rule(path, path, view, methods=["GET", "POST"])
    return Web({"shop.test": app, "bank.test": app})


@pytest.fixture(scope="module", autouse=True)
def one_launch():
    yield
    close_browsers()


@pytest.fixture(scope="module", params=["http", pytest.param("browser", marks=pytest.mark.needs("browser"))])
def visit(request):
    if request.param == "http":
        yield Web.visitor
    else:
        with real_browser() as browser:
            yield browser.visitor


def test_an_order_is_recorded_with_the_sites_own_request_inside(visit):
    alice = visit(web := small_web(), "Alice")
    alice.open("https://shop.test")
    assert alice.text.startswith("Hello, you! A link")
    assert alice.controls == ["A link", "Order", "Other", "Search", "File"]
    alice.fill("what", "tea & café")
    alice.click("Order")
    assert (alice.address, alice.status, alice.text) == ("https://shop.test/echo?paid=1", 200, "id is 7")
    assert [(e.sender, e.receiver, e.method, e.path, e.status, e.sent, e.replied) for e in web.exchanges] == [
        ("Alice", "shop.test", "GET", "/", 200, 0, 1),
        ("Alice", "shop.test", "POST", "/order", 303, 2, 5),
        ("shop.test", "bank.test", "POST", "/pay", 200, 3, 4),
        ("Alice", "shop.test", "GET", "/echo", 200, 6, 7),
    ]
    order, payment = web.exchanges[1:3]
    assert (order.query, order.form) == ({"x": "1"}, {"csrf": "a&b", "what": "tea & café", "say": "yes"})
    assert payment.json == {"next": order.location}
    for control, address in ("Search", "echo?q=old"), ("A link", "echo"), ("Other", "echo?paid=1"):
        alice.open("https://shop.test")
        alice.click(control)
        assert alice.address == f"https://shop.test/{address}"


def test_an_address_and_a_cookie_can_be_passed_on(visit):
    web = small_web()
    alice, bob = visit(web, "Alice"), visit(web, "Bob")
    alice.open("https://shop.test/")
    alice.click("Order", stop_at="https://shop.test/echo")
    assert (alice.text, web.exchanges[-1].path, alice.cookies("bank.test")) == ("", "/pay", {})
    bob.open(alice.address)
    assert bob.text == "id is None"
    bob.set_cookies("shop.test", alice.cookies("shop.test"))
    bob.open(alice.address)
    assert bob.text == "id is 7"


def test_each_failure_is_one_sentence_and_the_visitor_can_go_on(visit):
    alice = visit(small_web(), "Alice")
    for path, said in {
        "loop": "Alice gives up after 12 redirects, at https://shop.test/loop.",
        "itself": "shop.test sends more than 20 requests for one page.",
        "endless": "shop.test sends more than 1 MB at once.",
        "go?to=http://shop.test/?a": "Alice is sent to http://shop.test/, but there is no such site.",
        "get?to=https://other.test/": "shop.test sends a request to https://other.test/, but there is no such site.",
    }.items():
        with pytest.raises(VisitError) as failed:
            alice.open(f"https://shop.test/{path}")
        assert str(failed.value) == said
    with pytest.raises(ZeroDivisionError):
        alice.open("https://shop.test/raise")
    for status in (204, 403):
        alice.open(f"https://shop.test/empty?status={status}")
        assert (alice.status, alice.text) == (status, "")
    alice.open("https://shop.test/")
    with pytest.raises(VisitError, match='cannot find the link or button "Pay"'):
        alice.click("Pay")
    with pytest.raises(VisitError, match='cannot find the field "csrf"'):
        alice.fill("csrf", "")
    with pytest.raises(VisitError, match="no such site"):
        alice.click("File")


@pytest.mark.parametrize("rest", [".other.test", "@other.test", ":8443", "\\@other.test", "\n"])
def test_an_address_that_only_begins_like_a_site_is_none(rest):
    assert small_web().site_of(f"https://shop.test{rest}/") is None


def test_a_backslash_in_a_redirect_counts_as_a_slash():
    web = Web({"a.test": lambda _, start: start("302 Found", [("location", "/\\other.test/")]) and []})
    with pytest.raises(VisitError, match=r"is sent to https://other\.test/"):
        web.visitor("Alice").open("https://a.test/")


def test_a_header_with_a_line_break_is_refused():
    web = Web({"a.test": lambda _, start: start("200 OK", [("x", "1\r\nlocation: /")]) and []})
    with pytest.raises(VisitError, match="cannot read"):
        web.session("Alice").get("https://a.test/")


def test_the_largest_body_arrives_whole():
    web = Web({"a.test": lambda environ, start: start("200 OK", []) and [environ["wsgi.input"].read()]})
    body = bytes(range(250)) * 4000
    assert web.session("Alice").post("https://a.test/", body).content == body


def test_no_page_or_redirect_leads_outside(visit, tmp_path, monkeypatch):
    """Without the headers that keep a page still, the browser tries, and the proxy refuses."""
    alice = visit(web := small_web(), "Alice")
    (secret := tmp_path / "secret.txt").write_text("hidden words")
    with socket.create_server(("127.0.0.1", 0)) as outside:
        port = outside.getsockname()[1]
        places = [f"http://127.0.0.1:{port}/", f"https://localhost:{port}/", secret.as_uri()]
        for place in places:
            with pytest.raises(VisitError, match="no such site"):
                alice.open(f"https://shop.test/go?to={place}")
        html = "".join(f'<link rel=preconnect href="{p}"><img src="{p}"><iframe src="{p}"></iframe>' for p in places)
        html += "<script>location = '/echo'</script>"
        alice.open("https://shop.test/show?html=" + quote(html + '<meta http-equiv=refresh content="0;/echo">'))
        monkeypatch.setattr("dslab.services.web.browser.ADDED_HEADERS", [])
        alice.open("https://shop.test/show?html=" + quote(f'{html}<base href="{places[0]}"><a href=go?to=/>Go</a>'))
        alice.click("Go")
        assert "/echo" not in [one.path for one in web.exchanges]
        outside.setblocking(False)
        with pytest.raises(BlockingIOError):
            outside.accept()


@pytest.mark.needs("browser")
def test_the_proxy_serves_no_other_program():
    trusting = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    trusting.check_hostname, trusting.verify_mode = False, ssl.CERT_NONE
    with real_browser() as browser:
        alice = browser.visitor(web := small_web(), "Alice")
        with closing(HTTPSConnection("127.0.0.1", alice._port, context=trusting, timeout=60)) as other:
            other.set_tunnel("shop.test", 443)
            other.request("GET", "/", headers={"sec-fetch-dest": "document"})
            assert (other.getresponse().status, web.exchanges) == (403, [])
        alice.open("https://shop.test/")
    assert alice.status == 200 and alice._password not in repr(web.exchanges)
