//! Questions that nodes forward for users. The certificate identifies the asking node, and
//! questions and answers have a maximum size.

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use verbund_model::NodeId;
use verbund_node::tamper::Defence;
use verbund_node::{Inquiries, MAX_ANSWER, MAX_QUESTION};

use crate::kit::Cluster;

/// Answers with the asking node and its question.
struct Echo;

impl Inquiries for Echo {
    fn answer(&self, from: NodeId, question: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        Box::pin(async move {
            match &question[..] {
                b"no" => Err("not a question".to_owned()),
                b"all" => Ok(Bytes::from(vec![b'x'; MAX_ANSWER + 1])),
                other => Ok(format!("{from}: {}", String::from_utf8_lossy(other)).into()),
            }
        })
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn inquiry_names_the_asking_node() {
    let cluster = Cluster::of(3).await;
    let (asker, target) = (1, 2);
    let (me, to, other) =
        (cluster.running(asker).id, cluster.running(target).id, cluster.running(0).id);
    let ask = async |question: Bytes| cluster.node(asker).inquire(to, question).await;

    let refused = ask(Bytes::from_static(b"early")).await.unwrap_err();
    assert!(
        refused.node == to && refused.reason.contains("cannot answer questions yet"),
        "{refused}"
    );

    cluster.node(target).answer_inquiries(Arc::new(Echo));
    assert_eq!(ask(Bytes::from_static(b"what?")).await.unwrap(), format!("{me}: what?"));

    for (question, words, is_unreadable) in [
        (Bytes::from_static(b"no"), "not a question", true),
        (Bytes::from_static(b"all"), "bytes", false),
        (Bytes::from(vec![b'x'; MAX_QUESTION + 1]), "at most", false),
    ] {
        let refused = ask(question).await.unwrap_err();
        assert!(refused.reason.contains(words), "{refused}");
        assert_eq!(refused.is_unreadable, is_unreadable, "{refused}");
    }

    // It cannot ask in another node's name, unless that defence is off.
    cluster.node(asker).tamper().speak_as(Some(other));
    let refused = ask(Bytes::from_static(b"what?")).await.unwrap_err();
    assert!(refused.reason.contains("PermissionDenied"), "{refused}");
    cluster.node(target).tamper().switch_off(Defence::Speaker);
    assert!(ask(Bytes::from_static(b"what?")).await.is_ok());
}
