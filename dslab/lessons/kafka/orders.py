"""The trials of `count-once`: orders are counted into a database outside Kafka, by a reader that crashes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import cycle, islice

from dslab.lessons.clusters.wrong import WrongError

from .life import Crash
from .trial import Trial

SOURCE, PARTITIONS = "orders", 2
Order = tuple[int, str, str]  # partition, customer and product
# A product is in both partitions, and a customer orders the same twice in a row.
_ORDERS = [(1, "eve", "tea"), (1, "eve", "tea"), (1, "max", "jam"), (0, "ann", "tea"), (0, "bob", "rye"),
           (1, "max", "rye"), (0, "ann", "jam"), (1, "eve", "jam"), (0, "bob", "tea")]
# These leave partition 0 empty, so that the crash which follows them comes just after offset 0 has been counted.
_BEFORE_CRASHES = [order for order in _ORDERS if order[0] == 1]
# Only the first arrives before a crash. The second is then read before it, and the third in one batch with it.
_OVERTAKEN = [(0, "bob", "jam"), (1, "max", "tea"), (0, "ann", "rye")]
_AWKWARD = [(0, "Zoë", "Tea"), (1, "Li Na", "crème, 2 l"), (0, "Zoë", " tea")]  # three further products
PRODUCTS = sorted({product for *_, product in _ORDERS})


def _waves() -> Iterator[list[Order]]:
    orders = cycle(_ORDERS)
    yield list(islice(orders, 5))
    while True:
        yield list(islice(orders, 3))


def _wave(trial: Trial, orders: Sequence[Order], crashes: Sequence[int | Crash] = ()) -> dict[str, int]:
    """Lets it handle these orders, with these crashes first. By how much each product's count has grown too far."""
    before, late = dict(trial.database), orders[1:] if orders is _OVERTAKEN else []
    trial.feed(orders[:len(orders) - len(late)])
    arrival = "An order arrives at offset 0 of partition 0" if late else f"{len(orders)} orders arrive"
    trial.story = f"{arrival}, and your function is started."
    for step in crashes:
        trial.live(step)
    trial.feed(late)
    trial.story += " Each partition now contains a new order, and the other partition is read first." * bool(late)
    trial.live()
    ordered = Counter(product for *_, product in orders)
    return {one: trial.database.get(one, 0) - before.get(one, 0) - ordered[one]
            for one in sorted({*PRODUCTS, *trial.fed})}


def _wrong(surplus: dict[str, int], orders: Sequence[Order], question: str) -> WrongError:
    product = next(one for one in surplus if surplus[one])
    ordered = sum(one == product for *_, one in orders)
    return WrongError(f"The count for {product!r} increases by {ordered}.",
                      f"The count for {product!r} increases by {ordered + surplus[product]}.",
                      question)


def _without_a_crash(trial: Trial, orders: Sequence[Order]) -> None:
    is_first = not trial.database
    surplus = _wave(trial, orders)
    if not any(one in trial.database for one in PRODUCTS):
        raise _wrong(surplus, orders, "Under which name do you store a count? It must be the product name, such as "
                                      "'tea'.")
    if unknown := {product: surplus[product] for *_, product in _AWKWARD
                   if surplus.get(product) and product not in trial.database}:
        raise _wrong(unknown, orders, "Do you skip this order, or change the product's name before you store it?")
    if any(more < 0 for more in surplus.values()):
        raise _wrong({one: min(0, more) for one, more in surplus.items()}, orders,
                     "Nothing has crashed. Which order do you skip? Each partition counts its own offsets, starting at "
                     "0. Also, two orders may look the same." if is_first else
                     "Nothing has crashed. What does your function know about the orders from its previous run?")
    if any(surplus.values()):
        raise _wrong(surplus, orders, "Nothing has crashed. Where does a new run start reading?")


def plain(trial: Trial) -> str:
    """Two runs, each to its end."""
    first, second = islice(_waves(), 2)
    for orders in first, second + _AWKWARD:
        _without_a_crash(trial, orders)
        for one in trial.stage.topic(SOURCE):
            if len(one.entries) not in one.saved.values():
                raise WrongError(f"The committed offset of partition {one.number} is {len(one.entries)}.",
                                 f"The committed offset is {max(one.saved.values())}." if one.saved else
                             "No offset has been committed.",
                                 "Without it, every new run rereads all the old orders. Where do you commit it?")
    return "Your counts were correct after two runs, and the offsets were committed."


def go_on(trial: Trial, rounds: Iterable[tuple[Sequence[Order], Sequence[int | Crash]]], lost: bool = True,
          twice: bool = True) -> None:
    """In each round, its orders arrive, and the function has each of its crashes."""
    for orders, steps in rounds:
        surplus = _wave(trial, orders, steps)
        if lost and min(surplus.values()) < 0:
            raise _wrong({one: min(0, more) for one, more in surplus.items()}, orders,
                         "An order is lost. What marks it as done, and is its count stored by then?")
        if twice and max(surplus.values()) > 0:
            raise _wrong({one: max(0, more) for one, more in surplus.items()}, orders,
                         "An order is counted twice. How can a new run tell from the database that this order has "
                         "already been counted? Is that stored in the same `put` as the count, and for each partition?")


def _crashing(trial: Trial, crashes: Sequence[Sequence[int | Crash]], lost: bool, twice: bool) -> str:
    _without_a_crash(trial, _BEFORE_CRASHES)
    go_on(trial, [(_OVERTAKEN, [Crash("after")])], lost, twice)
    waves = _waves()
    _without_a_crash(trial, next(waves))
    go_on(trial, zip(waves, crashes), lost, twice)
    never = " or ".join(["lost"] * lost + ["counted twice"] * twice)
    return f"The check crashed your function at various steps, and no order was {never}."


def again(trial: Trial) -> str:
    """Crashes in a row, some of them drawn from the trial's seed."""
    after, before = (Crash(when, trial.random.randint(1, 3)) for when in ("after", "before"))
    return _crashing(trial, [[Crash("before"), 1], [before], [after, 2]], lost=True, twice=True)


_CRASHES = [[Crash("before")], [Crash("after", 2)]]
TRIALS: dict[str, Callable[[Trial], str]] = {
    "plain": plain,
    "lost": partial(_crashing, crashes=_CRASHES, lost=True, twice=False),
    "twice": partial(_crashing, crashes=_CRASHES, lost=False, twice=True),
    "again": again,
}
