"""A student forges a token by typing into its picture."""

from playwright.sync_api import expect

from dslab import Prediction
from dslab.lessons.tokens import bank, questions, show_token, visits

from .charts import settle, show
from .test_fit import chart_misfits


def test_a_student_forges_a_token(page):
    show(page, show_token(visits.VISITORS, bank.BANK.using(bank.careless_check)))
    headline, user = page.locator(".ds-headline"), page.get_by_role("textbox", name="sub")
    page.evaluate("() => { window.busy = new Promise(done => { window.release = done; }); }")
    user.click(click_count=3)
    page.keyboard.type("root")  # outside a box, T shows the table
    page.keyboard.press("Home")
    page.evaluate("release()")
    settle(page)
    page.keyboard.type("a ")
    expect(user).to_have_value("a root")
    expect(headline).to_have_text("The bank rejects the token")
    page.get_by_role("textbox", name="alg").fill("none")
    expect(headline).to_have_text("The bank accepts a forged token")
    for token, name in (("from a thief", "Ann"), ("from Ann", "a root")):
        page.get_by_role("combobox").select_option(token)
        expect(user).to_have_value(name)
    page.get_by_role("button", name="Reset").click()
    expect(headline).to_have_text("The bank opens Ann's account")
    expect(user).to_have_value("Ann")
    expect(page.get_by_role("button", name="Reset")).to_be_disabled()
    page.evaluate("endKernel()")
    expect(page.get_by_role("textbox")).to_have_count(0)


def test_the_chart_fits_with_its_question_and_its_reply(page):
    chart = show_token(bank.log_in("Ann", audience="photos", salary=5200), bank.BANK, switch="aud",
                       predict=Prediction(**questions.GENUINE_TOKEN))
    assert list(chart_misfits(page, chart)) == []
