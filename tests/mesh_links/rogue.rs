//! A peer that can violate the protocol.

use hongyan_core::model::NodeId;
use hongyan_mesh::{FEATURES, Hello, PROTOCOL, Welcome, trust::Roster};
use hongyan_test_support::wait::in_time;
use quinn::{ClientConfig, Connection, ConnectionError, Endpoint, RecvStream, SendStream};
use rustls::{
    RootCertStore,
    pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime, pem::PemObject as _},
};
use std::{net::SocketAddr, path::Path, sync::Arc};

/// Accepts any server certificate.
#[derive(Debug)]
struct AcceptAnyServer(Arc<rustls::crypto::CryptoProvider>);

impl rustls::client::danger::ServerCertVerifier for AcceptAnyServer {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<rustls::client::danger::ServerCertVerified, rustls::Error> {
        Ok(rustls::client::danger::ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &rustls::DigitallySignedStruct,
    ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
        Ok(rustls::client::danger::HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &rustls::DigitallySignedStruct,
    ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
        Ok(rustls::client::danger::HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<rustls::SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}

/// Connects to a node. Uses the certificate of `name`, if given.
pub async fn connect(to: SocketAddr, certs: &Path, name: Option<&str>) -> (Endpoint, Connection) {
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let builder = rustls::ClientConfig::builder_with_provider(provider.clone())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .unwrap()
        .with_root_certificates(RootCertStore::empty());
    let mut config = match name {
        None => builder.with_no_client_auth(),
        Some(name) => {
            let chain = CertificateDer::from_pem_file(certs.join(format!("{name}.pem"))).unwrap();
            let key = PrivateKeyDer::from_pem_file(certs.join(format!("{name}.key"))).unwrap();
            builder.with_client_auth_cert(vec![chain], key).unwrap()
        }
    };
    config.dangerous().set_certificate_verifier(Arc::new(AcceptAnyServer(provider)));
    config.alpn_protocols = vec![b"hongyan/1".to_vec()];
    let config = quinn::crypto::rustls::QuicClientConfig::try_from(config).unwrap();
    let endpoint = Endpoint::client("127.0.0.1:0".parse().unwrap()).unwrap();
    let connecting = endpoint.connect_with(ClientConfig::new(Arc::new(config)), to, "anybody").unwrap();
    (endpoint.clone(), connecting.await.unwrap())
}

/// Waits until the node closes the connection. Returns the reason.
pub async fn close_reason(connection: &Connection) -> String {
    match in_time("the end of the connection", connection.closed()).await {
        ConnectionError::ApplicationClosed(close) => String::from_utf8_lossy(&close.reason).into_owned(),
        other => other.to_string(),
    }
}

/// Opens a stream and sends the preamble of a lane.
pub async fn open_lane(connection: &Connection, number: u8) -> SendStream {
    let mut stream = connection.open_uni().await.unwrap();
    stream.write_all(b"HYGN").await.unwrap();
    stream.write_all(&[number]).await.unwrap();
    stream
}

/// A valid hello of this node.
pub fn hello(name: &str) -> Hello {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap();
    Hello {
        min: *PROTOCOL.start(),
        max: *PROTOCOL.end(),
        node: name.into(),
        incarnation: 1,
        now: now.as_micros() as u64,
        features: FEATURES,
        region: String::new(),
        address: "127.0.0.1:9".into(),
        url: String::new(),
        software: "test".into(),
    }
}

/// Opens the control stream and sends a hello.
pub async fn send_hello(connection: &Connection, hello: &Hello) -> SendStream {
    let mut out = open_lane(connection, 0).await;
    out.write_all(&with_length(postcard::to_vec(hello).unwrap())).await.unwrap();
    out
}

fn with_length(body: Vec<u8>) -> Vec<u8> {
    [&(body.len() as u16).to_be_bytes()[..], &body].concat()
}

/// Performs a valid handshake, so that a link is established.
pub async fn handshake(connection: &Connection, name: &str, node: NodeId) -> (SendStream, RecvStream) {
    let mut out = send_hello(connection, &hello(name)).await;
    let mut control = connection.accept_uni().await.unwrap();
    control.read_exact(&mut [0; 5]).await.unwrap();
    read_body(&mut control).await;
    exchange_rosters(&mut out, &mut control).await;
    let welcome =
        with_length(postcard::to_vec(&Welcome { version: *PROTOCOL.end(), linked: false }).unwrap());
    // The follower, which has the larger id, sends its welcome first.
    if NodeId::of(name) > node {
        out.write_all(&welcome).await.unwrap();
        read_body(&mut control).await;
    } else {
        read_body(&mut control).await;
        out.write_all(&welcome).await.unwrap();
    }
    (out, control)
}

/// Sends an empty roster, and skips that of the node.
async fn exchange_rosters(out: &mut SendStream, control: &mut RecvStream) {
    let roster = postcard::to_vec(&Roster::default()).unwrap();
    out.write_all(&[&(roster.len() as u32).to_be_bytes()[..], &roster].concat()).await.unwrap();

    let mut length = [0; 4];
    control.read_exact(&mut length).await.unwrap();
    control.read_exact(&mut vec![0; u32::from_be_bytes(length) as usize]).await.unwrap();
}

async fn read_body(stream: &mut RecvStream) {
    let mut length = [0; 2];
    stream.read_exact(&mut length).await.unwrap();
    let mut body = vec![0; usize::from(u16::from_be_bytes(length))];
    stream.read_exact(&mut body).await.unwrap();
}
