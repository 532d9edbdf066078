"""requests-oauthlib shares no code with Authlib. It uses our servers over TLS on loopback, knowing only the issuer."""

import contextlib
import ssl
import threading

import jwt
import pytest
import requests
from oauthlib.oauth2 import InvalidGrantError
from requests_oauthlib import OAuth2Session
from werkzeug.serving import make_server

from dslab.common.certificates import Authority
from dslab.services.oauth.photos import PhotoAPI
from dslab.services.oauth.server import AuthorizationServer

from .flow import CALLBACK, CLIENTS, PRINTS, USERS, csrf


@contextlib.contextmanager
def listening(context):
    server = make_server("127.0.0.1", 0, None, ssl_context=context)
    thread = threading.Thread(target=server.serve_forever, args=(0.01,))
    thread.start()
    try:
        yield server, f"https://127.0.0.1:{server.port}"
    finally:
        server.shutdown()
        thread.join()


@pytest.fixture
def sites(version, tmp_path):
    authority = Authority()
    context = authority.issue("127.0.0.1").server_context()
    context.minimum_version = context.maximum_version = ssl.TLSVersion[version]
    with listening(context) as (login, issuer), listening(context) as (photos, api):
        login.app = AuthorizationServer(issuer, clients=CLIENTS, users=USERS, audience=api)
        photos.app = PhotoAPI(api, issuer, login.app.jwks, photos={"alice": ["cat.jpg"]})
        yield issuer, api, str(authority.save(tmp_path / "authority.pem"))


@pytest.mark.slow
@pytest.mark.parametrize(("name", "secret", "version"), [(*PRINTS, "TLSv1_3"), ("public", None, "TLSv1_2")])
def test_a_foreign_client_works_over_tls(sites, name, secret):
    issuer, api, authority = sites
    client = OAuth2Session(name, redirect_uri=CALLBACK, scope=["openid", "photos:read"], pkce="S256")
    with client, requests.Session() as browser:
        for session in (client, browser):
            session.trust_env, session.verify = False, authority
        metadata = client.get(issuer + "/.well-known/oauth-authorization-server").json()
        page = browser.get(client.authorization_url(metadata["authorization_endpoint"], nonce="once")[0])
        page = browser.post(page.url, {"csrf": csrf(page), "username": "alice", "password": USERS["alice"]})
        back = browser.post(page.url, {"csrf": csrf(page), "decision": "allow"}, allow_redirects=False)

        endpoint = metadata["token_endpoint"]
        first = client.fetch_token(
            endpoint,
            authorization_response=back.headers["Location"],
            client_secret=secret,
            include_client_id=not secret,
        )
        (key,) = jwt.PyJWKSet.from_dict(browser.get(metadata["jwks_uri"]).json()).keys
        claims = jwt.decode(first["id_token"], key, ["ES256"], audience=name, issuer=issuer)
        assert (claims["sub"], claims["nonce"]) == ("alice", "once")
        assert client.delete(api + "/photos/cat.jpg").status_code == 403

        itself = {"client_id": name, "client_secret": secret}
        second = client.refresh_token(endpoint, **itself)
        assert second["refresh_token"] != first["refresh_token"]
        assert client.get(api + "/photos").json()["photos"] == ["cat.jpg"]

        client.post(metadata["revocation_endpoint"], itself | {"token": second["refresh_token"]}, withhold_token=True)
        with pytest.raises(InvalidGrantError):
            client.refresh_token(endpoint, **itself)
