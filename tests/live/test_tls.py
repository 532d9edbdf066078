"""Nodes that speak mutual TLS: the network reads nothing, impostors get nowhere, and faults work as without it."""

from __future__ import annotations

import ssl
from collections import Counter
from types import SimpleNamespace

import pytest

from dslab.common.certificates import Authority
from dslab.lessons.tls import bank
from dslab.live import LiveError, start
from dslab.live.tls import Refused, Session, Tls
from dslab.sim import ClientReply, Node, System, message

pytestmark = pytest.mark.slow

SECONDS = 60


def relays(nodes: int) -> System:
    @message
    class Word:
        """{source} says {text}."""

        text: str

    class Relay(Node):
        durable = {"heard": [], "said": []}
        shows = ("heard",)

        def on_client_request(self, sender, m):
            if self.id != "n1":  # the client tries the next node if a busy machine delays the reply
                return
            if m.number not in self.said:
                self.said.append(m.number)
                self.broadcast(Word(m.command))
            self.send(sender, ClientReply(m.number, True, None))

        def on_word(self, sender, m):
            self.heard.append([sender, m.text])

    return System(Relay, nodes=nodes, clients=1)


def test_each_fault_loses_or_keeps_its_messages_and_the_network_reads_none():
    with start(relays(2), tls=True) as running:
        def fates(text):
            return {one.fate for one in running.trace().messages if one.fields.get("text") == text}

        def say(text, fate=None):
            running.request(text, to="n1").result(SECONDS)
            if fate:
                running.wait(lambda _: fates(text) == {fate}, SECONDS)

        running.pause("n2")
        say("to a paused node")
        running.resume("n2")
        say("long secret " * 4000, "delivered")
        running.partition([["n1"], ["n2"]])
        say("apart", "dropped")
        running.partition([["n1"], ["n2"]], in_flight="held")
        say("kept", "held")
        running.heal()
        running.cut("n2", "n1")
        say("one way", "delivered")
        running.link("n1", "n2", latency=600_000)
        say("too slow")
        running.crash("n2")
        say("to a crashed node", "dropped")
        running.restart("n2")
        running.link("n1", "n2", latency=20)
        say("delayed", "delivered")
        running.partition([["n1"], ["n2"]], in_flight="held")
        say("last words", "held")
        running.crash("n1")
        running.restart("n1")
        running.heal()
        say("back", "delivered")
        assert running.states()["n2"].heard == [["n1", text] for text in (
            "to a paused node", "long secret " * 4000, "kept", "one way", "delayed", "last words", "back")]
        assert fates("too slow") == {"dropped"} and not running.refusals()
        tapped, folder = running.recording("n1", "n2"), running._wire.folder
        assert tapped.startswith(b"\x16\x03") and len(tapped) > 48_000 and b"secret" not in tapped
        assert not any(b"-----BEGIN" in file.read_bytes() for file in folder.iterdir())
    assert not folder.exists()
    assert set(Counter(event.message for event in running.trace().events if event.kind == "drop").values()) == {1}


def test_a_stranger_and_a_wrong_name_can_neither_send_nor_receive():
    class Greeter(relays(1).classes["n1"]):
        def on_start(self):
            for target in {"n1": [], "n2": ["n1"], "n3": ["n1"], "n4": ["n2", "n3"]}[self.id]:
                self.send(target, ClientReply(0, True, None))

        def on_client_reply(self, sender, m):
            self.heard.append(sender)

    ours = Authority()
    shown = {"n2": Authority().issue("n2", use="both"), "n3": ours.issue("n2", use="both")}
    with start(System(Greeter, nodes=4), tls=ours, certificates=shown) as running:
        running.wait(lambda _: len(running.refusals()) == 4, SECONDS)
    for honest in ("n1", "n4"):
        assert running.refusals()[honest, "n2"] == "it has no valid certificate from our authority"
        assert running.refusals()[honest, "n3"] == "its certificate is for n2"
    assert not [event for event in running.trace().events if event.kind == "deliver"]


@pytest.fixture
def ours():
    return Authority()


@pytest.fixture
def node(ours, tmp_path):
    def make(name, authority=ours, **how):
        identity = authority.issue(name, use="both", **how).pem("word")
        return Tls(None, {"authority": ours.pem, "identity": identity, "password": "word"}, tmp_path)
    return make


def shake(client: ssl.SSLContext, server: ssl.SSLContext) -> tuple[Session, Session]:
    """n1 calls n2."""
    sender, receiver, data = Session(client), Session(server), b""
    for _ in range(2):
        data = receiver.shake_hands(sender.shake_hands(data, "n2"), "n1")
    return sender, receiver


def test_each_end_checks_authority_date_and_exact_name(node, ours):
    n1, n2 = node("n1"), node("n2")
    assert [end.peer for end in shake(n1.client, n2.server)] == ["n2", "n1"]
    for bad in (lambda name: node(name, Authority()), lambda name: node(name, expired=True),
                lambda name: node(name.upper())):
        for client, server in ((bad("n1"), n2), (n1, bad("n2"))):
            with pytest.raises(Refused, match="certificate"):
                shake(client.client, server.server)
    nameless = ours.client_context()
    nameless.check_hostname = False
    with pytest.raises(Refused, match="with a certificate"):
        shake(nameless, n2.server)
    with pytest.raises(Refused, match="before the handshake"):
        Session(n2.server).decrypt(0, b"{}")


def test_a_message_that_is_replayed_renumbered_cut_or_changed_is_refused(node):
    n1, n2 = node("n1"), node("n2")
    for case in range(4):
        sender, receiver = shake(n1.client, n2.server)
        first, second = sender.encrypt(1, b"pay"), sender.encrypt(2, b"x" * 20_000)
        assert receiver.decrypt(1, first) == b"pay"
        wrong = [(1, first), (3, second), (2, second[:-1]), (2, second[:-1] + bytes([second[-1] ^ 1]))]
        with pytest.raises(Refused, match="changed"):
            receiver.decrypt(*wrong[case])


@pytest.mark.parametrize("arguments", [{"tls": "yes"}, {"certificates": {"n1": 1}}, {"tls": True, "certificates": [1]},
                                       {"tls": True, "certificates": {"n1": "n1.pem"}}])
def test_wrong_arguments_are_explained(arguments):
    with pytest.raises(LiveError, match=r"tls|certificates"):
        start(relays(1), **arguments)


def test_the_bank_pays_an_impostor_only_without_tls(capsys, monkeypatch):
    for tls, said in ((False, ["pays an impostor", "shows the card"]), (True, ["hangs up on an", "does not show"])):
        bank.call_the_bank(tls=tls)
        printed = capsys.readouterr().out
        assert all(words in printed for words in ["pays the shop", *said])
    monkeypatch.setattr(bank, "os", SimpleNamespace(name="nt"))
    bank.call_the_bank(tls=True)
    assert "WSL" in capsys.readouterr().out
