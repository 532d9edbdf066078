"""An auction. "bid lot3 40" returns whether 40 beats all earlier bids for lot3. "read" returns the best bids."""


def command(now, random):
    return f"bid lot{int(now // 1000) + random.randint(1, 2)} {random.randint(1, 99)}"


def apply(best, client, command):
    amount = int(command.split()[2])
    if best is None or amount > best["amount"]:
        return {"bidder": client, "amount": amount}, True
    return best, False
