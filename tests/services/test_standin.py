"""The stand-in, with the real HAProxy as its oracle: both must meet the same expectations."""

from __future__ import annotations

import csv
import select
import selectors
import socket
import threading
import time
from collections import Counter
from contextlib import ExitStack, closing, suppress

import pytest

from dslab.sandbox import confinement
from dslab.services import confined, limits
from dslab.services.balancer.configuration import ConfigurationError, prepared
from dslab.services.balancer.fallback import StandIn, UnknownLineError, proxy
from dslab.services.balancer.fallback.reading import read

pytestmark = pytest.mark.timeout(60)

OURS = "global\n nbthread 1\n maxconn 100\n stats socket fd@4 level admin\n"
SERVERS = 'server s1 "$S1";server s2 "$S2";server s3 "$S3"'
HEAD = 'defaults;mode http;timeout connect 9s;frontend shop;bind "$SHOP";default_backend servers;backend servers'
NAMES = dict.fromkeys(["S1", "S2", "S3"], "127.0.0.1:1")  # only read, never connected to


def configuration(lines, head=HEAD):
    return f"{head};{lines};{'' if '$S1' in lines else SERVERS}\n".replace(";", "\n")


def listening(new_socket):
    listener = new_socket()
    listener.bind(("127.0.0.1", 0))
    listener.listen()
    return listener


def haproxy(site, option, text, addresses, listeners):
    ports = [int(address.partition(":")[2]) for address in addresses.values()]
    return site.start("haproxy", [option, "-f", "a", "-f", "b"], files={"a": OURS, "b": prepared(text)},
                      environment={"SHOP": "fd@3", **addresses}, listeners=listeners, ports=ports)


def until(condition):
    while not condition():
        time.sleep(0.002)  # between two looks; only the condition ends the wait


def haproxy_accepts(site, text):
    with listening(site.new_socket) as shop, listening(site.new_socket) as stats:
        process = haproxy(site, "-c", text, NAMES, [shop, stats])
    until(lambda: process.poll() is not None)
    return process.poll() == 0


def opinion(text):
    try:
        read(text, NAMES)
    except ConfigurationError as error:
        return "unknown" if isinstance(error, UnknownLineError) else "mistake"
    return "fine"


@pytest.fixture(scope="module")
def site(isolation):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DSLAB_GRADING_LAYERS", ",".join(one.name for one in confinement.probe() if one.works))
        made = confined.Site()
    with closing(made):
        yield made


class Shop:
    """A balancer with three servers. A server "works", has "crashed", or is "held": then the test answers for it."""

    def __init__(self, site, stack, text, kinds):
        self.new_socket, self.stack = site.new_socket if site else socket.socket, stack
        self.servers = [stack.enter_context(self.new_socket()) for _ in range(3)]
        for number, (server, kind) in enumerate(zip(self.servers, kinds.split(), strict=True), 1):
            server.bind(("127.0.0.1", 0))
            if kind != "crashed":
                server.listen()
            if kind == "works":
                threading.Thread(target=self._work, args=[number], daemon=True).start()
                stack.callback(self._wake, server)
        addresses = {f"S{n}": f"127.0.0.1:{one.getsockname()[1]}" for n, one in enumerate(self.servers, 1)}
        with listening(self.new_socket) as shop, listening(self.new_socket) as stats:
            self.address, self.stats = shop.getsockname(), stats.getsockname()
            self.it = haproxy(site, "-db", text, addresses, [shop, stats]) if site else StandIn(text, addresses, shop)
        stack.callback(self.it.stop)

    def _wake(self, server):
        with suppress(OSError):
            server.shutdown(socket.SHUT_RDWR)

    def _work(self, number):
        with suppress(OSError):
            while True:
                self.answer(self.accept(number), 200 + number)  # the status tells who has answered

    def accept(self, number):
        return self.servers[number - 1].accept()[0]

    def answer(self, connection, status):
        with connection, suppress(OSError):
            request = connection.recv(1000)
            reply = b"HTTP/1.0 %d OK\r\ncontent-length: 2\r\n\r\nok" % status if status else b""
            connection.sendall(reply if request else b"")
            return request.partition(b"\r")[0].decode()

    def send(self, data=b"GET / HTTP/1.1\r\nHost: shop\r\nConnection: close\r\n\r\n", address=None):
        client = self.stack.enter_context(self.new_socket())
        client.connect(address or self.address)
        client.sendall(data)
        return self.stack.enter_context(client.makefile())

    def ask(self, times):
        return [self.status(self.send()) for _ in range(times)]

    def status(self, client):
        """0 if the connection ends without a reply."""
        with suppress(ConnectionResetError, IndexError):
            return int(client.read().split()[1])
        return 0

    def column(self, name):
        """Of s1, s2, s3 and the backend."""
        ours = isinstance(self.it, StandIn)
        table = self.it.command("show stat") if ours else self.send(b"show stat\n", self.stats).read()
        return [row[name].removeprefix("* ") for row in csv.DictReader(table.splitlines())][1:]

    def numbers(self, name):
        return list(map(int, self.column(name)))


@pytest.fixture(params=["stand-in", pytest.param("haproxy", marks=pytest.mark.needs("haproxy"))])
def start(request):
    site = request.getfixturevalue("site") if request.param == "haproxy" else None
    with ExitStack() as stack:
        yield lambda lines, kinds="works works works", head=HEAD: Shop(site, stack, configuration(lines, head), kinds)


@pytest.mark.parametrize(("lines", "statuses"), [
    ("", {201: 2, 202: 2, 203: 2}),
    ("balance leastconn", {201: 2, 202: 2, 203: 2}),
    ("balance first", {201: 6}),
    ("balance source", {203: 6}),
    ('server s1 "$S1" weight 2;server s2 "$S2";server s3 "$S3" weight 0', {201: 4, 202: 2}),
    ('server s1 "$S1" backup;server s2 "$S2"', {202: 6}),
    ("default-server backup", {201: 6}),
    ("default-server weight 0", {503: 6}),
    ("http-request return status 200 content-type text/plain string ok", {200: 6}),
    ("balance static-rr;cookie S insert indirect;default-server cookie a slowstart 9s", {201: 2, 202: 2, 203: 2}),
    ("default-server backup;option allbackups", {201: 2, 202: 2, 203: 2}),
    ('server s1 "$S1" disabled;server s2 "$S2"', {202: 6}),
    ("stats uri /", {200: 6}),
    ("http-request allow if LOCALHOST;http-request deny;balance first", {201: 6}),
    ("redirect scheme https code 301 if !{ ssl_fc };http-request deny deny_status 429 if METH_POST", {301: 6}),
])
def test_who_gets_the_requests(start, lines, statuses):
    assert Counter(start(lines).ask(6)) == statuses


CONDITIONS = {
    "if { path_beg /api /or }": True, "if { path_end .css }": False, "unless { path /order/1 }": False,
    r"if { path_reg ^/order/\d$ }": True, "if { url -m sub a=b }": True, "if { hdr(host) -i SHOP }": True,
    "if { hdr_dom(host) sho }": False, "if { req.hdr(Host) -m beg SH }": False, "if mine": True, "if !mine": False,
    "if mine METH_POST": False, "if FALSE || ! { src 10.0.0.0/8 } METH_GET": True,
}


@pytest.mark.parametrize("condition", CONDITIONS)
def test_a_condition_chooses_the_backend(start, condition):
    head = HEAD.replace("default_b", f"acl mine method PUT;acl mine src 127.0.0.1;use_backend b {condition};default_b")
    shop = start('server s1 "$S1";backend b;server s2 "$S2"', head=head)
    client = shop.send(b"GET /order/1?a=b HTTP/1.1\r\nHost: shop\r\nConnection: close\r\n\r\n")
    assert shop.status(client) == (202 if CONDITIONS[condition] else 201)


@pytest.mark.parametrize(("lines", "kinds", "status"), [
    ("option redispatch", "crashed works works", 202), ("retries 0", "crashed works works", 0),
    ("option redispatch;retry-on none", "crashed works works", 0), ("mode http;retries 0", "crashed works works", 503),
    ("option redispatch;timeout server 20ms;retry-on response-timeout", "held held works", 0),
    ("timeout server 1h;timeout tunnel 20ms", "held held held", 0), ("http-request deny", "works works works", 201),
])
def test_mode_tcp(start, lines, kinds, status):
    assert start(lines, kinds, HEAD.replace("mode http", "mode tcp")).ask(1) == [status]


def test_a_frontend_takes_only_so_many_clients(start):
    shop = start("", "held works works", HEAD.replace("mode http", "mode http;maxconn 1"))
    first, connection, second = shop.send(), shop.accept(1), shop.send()
    assert shop.numbers("stot") == [1, 0, 0, 1]
    shop.answer(connection, 200)
    assert [shop.status(first), shop.status(second)] == [200, 202]


def test_a_section_may_name_its_defaults(start):
    head = HEAD.replace("defaults", "defaults a;mode http;balance first;defaults b") + " from a"
    assert start("", head=head).ask(2) == [201, 201]


@pytest.mark.parametrize(("lines", "first_reply", "status"), [
    ("", 503, 503), ("retry-on 503", 503, 202), ("retry-on 503", 500, 500), ("retry-on all-retryable-errors", 404, 404),
    ("retry-on all-retryable-errors", None, 202), ("retry-on 503;retries 0", 503, 503),
    ("retry-on 503;retries 1", 503, 202),
])
def test_a_request_is_sent_again_only_if_a_line_says_so(start, lines, first_reply, status):
    shop = start(f"option redispatch;{lines}", "held works works")
    client = shop.send()
    shop.answer(shop.accept(1), first_reply)
    assert shop.status(client) == status


def test_on_windows_a_connection_that_hangs_counts_as_refused(monkeypatch):
    monkeypatch.setattr(proxy, "_REFUSED_AFTER", 0.01)
    with ExitStack() as stack:
        shop = Shop(None, stack, configuration("option redispatch;timeout connect 1h"), "crashed works works")
        shop.servers[0].listen(0)
        stack.enter_context(socket.create_connection(shop.servers[0].getsockname()))  # Linux now ignores the next one
        assert shop.ask(1) == [202]


def test_on_windows_more_clients_can_wait_than_select_takes(monkeypatch):
    def of_few(_, reading, writing, *others):
        assert max(len(reading), len(writing)) <= 8
        return select.select(reading, writing, *others)

    monkeypatch.setattr(selectors.SelectSelector, "_select", of_few)
    monkeypatch.setattr(limits, "_BATCH", 8)
    monkeypatch.setattr(proxy, "WideSelector", limits.BatchSelector)
    with ExitStack() as stack:
        shop = Shop(None, stack, configuration("balance first"), "held held held")
        waiting = [(shop.send(), shop.accept(1)) for _ in range(20)]
        for client, connection in reversed(waiting):
            shop.answer(connection, 200)
            assert shop.status(client) == 200


def test_a_thread_that_is_late_takes_no_server_for_crashed(monkeypatch):
    monkeypatch.setattr(proxy, "_REFUSED_AFTER", 0)
    with ExitStack() as stack:
        assert Shop(None, stack, configuration("retries 0"), "works works works").ask(3) == [201, 202, 203]


def test_a_listen_section_inherits_from_defaults(start):
    assert start("", head='defaults;mode http;balance first;listen shop;bind "$SHOP"').ask(2) == [201, 201]


@pytest.mark.parametrize(("lines", "held"), [
    ("balance leastconn", [2, 2, 2]),
    ("balance random(99)", [2, 2, 2]),
    ("balance first;default-server maxconn 4", [4, 2, 0]),
    ('balance leastconn;server s1 "$S1" weight 4;server s2 "$S2";server s3 "$S3"', [4, 1, 1]),
])
def test_open_connections_decide(start, lines, held):
    shop = start(lines, "held held held")
    for _ in range(6):
        shop.send()
    until(lambda: sum(shop.numbers("scur")[:3]) == 6)
    assert shop.numbers("scur") == [*held, 6]


def test_a_waiting_request_goes_to_the_first_server_with_room(start):
    shop = start("default-server maxconn 1", "held held held")
    for _ in range(4):
        shop.send()
    until(lambda: shop.numbers("qcur") == [0, 0, 0, 1])
    for _ in range(2):
        shop.answer(shop.accept(2), 200)
    assert shop.numbers("stot") == [1, 2, 1, 4]


def test_errors(start):
    assert start("timeout server 20ms", "held held held").ask(1) == [504]
    shop = start('timeout queue 20ms;server s1 "$S1" maxconn 1', "held held held")
    first, connection = shop.send(), shop.accept(1)
    assert shop.ask(1) == [503]
    shop.answer(connection, None)
    assert " 502 " in first.readline()


@pytest.mark.parametrize(("lines", "status", "counts"), [
    ("timeout connect 10ms", 503, [4, 3, 0, 1]),
    ("option redispatch", 202, [1, 0, 1, 0]),
    ("option redispatch;balance first", 202, [1, 0, 1, 0]),
    ("option redispatch;balance leastconn", 202, [1, 0, 1, 0]),
    ("option redispatch;retries 0", 503, [1, 0, 0, 1]),
    ("option redispatch;retry-on 503", 503, [1, 0, 0, 1]),
    ("option redispatch;no option redispatch;timeout connect 10ms", 503, [4, 3, 0, 1]),
    ('option redispatch;timeout connect 10ms;server s1 "$S1"', 503, [4, 3, 0, 1]),
])
def test_a_crashed_server(start, lines, status, counts):
    shop = start(lines, "crashed works works")
    assert shop.ask(1) == [status]
    assert [shop.numbers(name)[0] for name in ("stot", "wretr", "wredis", "econ")] == counts


@pytest.mark.parametrize(("lines", "results"), [
    ("", ["L4CON", "L4OK", "L4OK"]),
    ("option httpchk", ["L4CON", "L7TOUT", "L7OK"]),
])
def test_what_health_checks_find(start, lines, results):
    shop = start(f"{lines};default-server check inter 50ms", "crashed held works")
    until(lambda: shop.column("check_status")[:3] == results)
    until(lambda: shop.column("status")[:3] == ["UP" if "OK" in one else "DOWN" for one in results])


@pytest.mark.parametrize(("defaults", "lines", "asked", "result"), [
    ("", r"option httpchk GET /a HTTP/1.1\r\nHost:\ shop", "GET /a HTTP/1.1", "L7OK"),
    ("", "option httpchk;http-check connect;http-check send meth GET uri /a ver HTTP/1.1 hdr Host a",
     "GET /a HTTP/1.1", "L7OK"),
    ("", "http-check send uri /b;option httpchk GET /a;http-check expect status 200", "GET /a HTTP/1.0", "L7STS"),
    ("", "http-check send meth GET uri /b;option httpchk", "GET /b HTTP/1.0", "L7OK"),
    ("", "option httpchk GET /a HTTP/1.1;http-check send uri /b", "GET /b HTTP/1.1", "L7OK"),
    ("", "option httpchk GET /a;option httpchk", "OPTIONS / HTTP/1.0", "L7OK"),
    ("", "option httpchk;http-check expect status 100,200-204;http-check expect string ok", "OPTIONS / ", "L7OK"),
    ("", "option httpchk;http-check expect ! rstatus ^2", "OPTIONS / ", "L7STS"),
    ("", "option httpchk;http-check expect rstring ^OK", "OPTIONS / ", "L7RSP"),
    ("", "option httpchk HEAD /;http-check expect !string down", "HEAD / ", "L7RSP"),
    ("option httpchk GET /a;http-check expect status 200", "", "GET /a ", "L7STS"),
    ("option httpchk GET /a;http-check expect status 200", "option httpchk /b", "OPTIONS /b ", "L7OK"),
    ("option httpchk GET /a", "http-check send uri /b", "OPTIONS /b ", "L7OK"),
    ("option httpchk GET /a", "http-check expect status 201;default-server inter 50ms", None, "L7TOUT"),
    ("", "http-check send uri /a", None, "L4OK"),
    ("option httpchk", "option tcp-check;tcp-check connect", None, "L4OK"),
])
def test_what_a_health_check_asks_for_and_accepts(start, defaults, lines, asked, result):
    head = HEAD.replace("mode http", f"mode http;{defaults}")
    shop = start(f'default-server check inter 9s;{lines};server s1 "$S1"', "held held held", head)
    if asked:
        assert shop.answer(shop.accept(1), 201).startswith(asked)
    until(lambda: shop.column("check_status")[0] != "INI")
    assert shop.column("check_status")[0] == result


@pytest.mark.slow
def test_fall_and_rise(start):
    lines = 'option httpchk GET /health;timeout check 9s;server s1 "$S1" check inter 200ms fall 3 rise 2'
    shop, seen = start(lines, "held held held"), []
    for status in (200, 503, 200, 503, 503, 503, 200, 404, 200, 200, 200):
        connection = shop.accept(1)  # so the check before it has been counted
        seen.append(shop.column("status")[0])
        assert shop.answer(connection, status) == "GET /health HTTP/1.0"
    assert ", ".join(seen) == "UP 1/3, UP, UP 2/3, UP, UP 2/3, UP 1/3, DOWN, DOWN 1/2, DOWN, DOWN 1/2, UP"
    assert shop.numbers("chkdown")[0] == 1


def test_default_server_holds_only_for_later_lines(start):
    assert start(f"{SERVERS};default-server check").column("status")[:3] == ["no check"] * 3


FORMS = {
    "fine": ["balance random", "option httpchk /health # page", "timeout check 300", "server a $S1", "balance",
             "option forwardfor except 127.0.0.0/8", "no option http-server-close", "option tcplog", "maxconn 3000",
             "timeout http-keep-alive 10s", "cookie S prefix nocache", "compression algo gzip", "http-reuse safe",
             "stats enable", r"stats realm Haproxy\ Statistics", "stats auth a:b", "stats refresh 10s",
             "http-request set-header X-Port %[dst_port]", "http-request add-header X-Proto https if { ssl_fc }",
             "monitor-uri /a", "http-response set-header X-Server %s",
             'log-format "%ci:%cp [%tr] %ft %b/%s %ST %{+Q}r"',
             "capture request header Host len 32", "default-server on-marked-down shutdown-sessions init-addr none"],
    "unknown": ["balance uri", "default-server minconn 1", "http-check disable-on-404", "hash-type consistent",
                "default-server send-proxy", "http-request set-path /", "http-request set-header Content-Length 9",
                "acl few nbsrv lt 2", "acl a hdr(X-Forwarded-For) 127.0.0.1", "tcp-check expect string ok"],
    "mistake": ["options redispatch", "option httpcheck", "balance least-conn", "Balance first", "check", "retries",
                "default-server inter 0.3s", "default-server inter 300 ms", "default-server fall 0", "backend servers",
                "default_server check", "balance random(0)", "default-server weight 300", 'server s1 "$S11"',
                "http-check expect status 2xx", "http-request deny if nobody", "use_backend servers", "retry_on 503"],
}


@pytest.mark.parametrize(("kind", "line"), [(kind, line) for kind in FORMS for line in FORMS[kind]])
def test_a_line_is_taken_or_refused_with_its_number(kind, line):
    assert opinion(configuration(line)) == kind
    if kind != "fine":
        with pytest.raises(ConfigurationError, match=r"Line 8 of") as caught:
            read(configuration(line), NAMES)
        assert ("HAProxy may" in str(caught.value)) == (kind == "unknown")


@pytest.mark.needs("haproxy")
@pytest.mark.parametrize("kind", FORMS)
def test_haproxy_refuses_just_the_mistakes(site, kind):
    assert [line for line in FORMS[kind] if haproxy_accepts(site, configuration(line)) == (kind == "mistake")] == []


@pytest.mark.parametrize("line", ["bind :8404", 'bind "$SHOP"', "server s 127.0.0.1:1", "errorfile 503 mine.http",
                                  "lua-load x", "acl a src -f list", "http-check connect port 80",
                                  'server s1 "$S1', "balance\xa0first", "\ud800"])
def test_what_would_differ_in_the_grader_is_refused_everywhere(line):
    with pytest.raises(ConfigurationError, match="Line 8 of"):
        prepared(configuration(line))


@pytest.mark.slow
@pytest.mark.parametrize(("name", "value"), [("DSLAB_GRADING", "1"), ("NBGRADER_EXECUTION", "autograde")])
def test_it_gives_no_points(monkeypatch, name, value):
    monkeypatch.setenv(name, value)
    with socket.socket() as shop, pytest.raises(confined.MachineError):
        StandIn(configuration(""), NAMES, shop)
