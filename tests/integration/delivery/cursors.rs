//! Clients that ask for only the changes of their cursor.

use crate::common::{Connection, TestNode, now_ms};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hongyan_core::{
    log::{ItemId, Series, Vector},
    model::NodeId,
};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The records of a cursor or a delta, by their first eight bytes.
fn records(text: &Value) -> BTreeMap<Vec<u8>, Vec<u8>> {
    let bytes = URL_SAFE_NO_PAD.decode(text.as_str().unwrap()).unwrap();
    bytes.chunks(22).map(|record| (record[..8].to_vec(), record.to_vec())).collect()
}

async fn next_cursor(connection: &mut Connection) -> Value {
    loop {
        let frame = connection.next().await.unwrap();
        if frame["t"] == "cursor" {
            return frame;
        }
    }
}

#[tokio::test]
async fn a_message_costs_the_same_after_100_nodes_were_replaced() {
    let node = TestNode::start().await;
    let mut old = Vector::new();
    for n in 1..=100 {
        old.add(ItemId { series: Series { node: NodeId(n), epoch: 1, facts: false }, number: now_ms() });
    }
    let mut ann = node.connect("ann").await;
    let mut phone = node.device("bo", "phone").cursor(&old.to_string()).connect().await;
    let hello = node.device("bo", "web").cursor(&old.to_string()).with(json!({ "cursor_deltas": true }));
    let mut web = Connection::ws(node.address).await.unwrap();
    web.send(&hello.frame()).await.unwrap();
    let mut cursor = records(&next_cursor(&mut web).await["cursor"]);
    for text in ["one", "two"] {
        ann.say("bo", text).await;
        let frame = next_cursor(&mut web).await;
        assert!(frame.to_string().len() < 70, "{frame}");
        cursor.extend(records(&frame["delta"]));
        assert_eq!(phone.hears().await, text);
        assert_eq!(cursor, records(&json!(phone.wait_for_cursor().await)));
    }
}
