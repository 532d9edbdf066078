"""A student finds the fault from which a service no longer recovers, and protects it."""

from playwright.sync_api import expect

from dslab import show_layers, show_storm
from dslab.protocols import retries

from .charts import drag, show


def test_a_tenth_of_a_second_decides_and_a_budget_helps(page):
    tips = next(fault for fault in range(1_100, 3_000, 100) if retries.cases.slow_disk(fault).recovered is None)
    show(page, show_storm(retries.cases.slow_disk, fault=1_000))
    headline = page.locator(".ds-headline")
    for fault, said in ((tips - 100, "is back to normal"), (tips, "but not the service")):
        drag(page, "fault", fault)
        expect(headline).to_contain_text(said)
    page.get_by_role("combobox", name="Protection").select_option("retry budget")
    expect(headline).to_contain_text("is back to normal")

    show(page, show_layers(retries.layers.one_click))
    expect(headline).to_contain_text("27 calls")
    page.get_by_role("switch", name="Only the website retries").click()
    expect(headline).to_contain_text("3 calls")
