//! Admission of a node that wants to join: its proof is verified here, the directory decides the rest.

use crate::error::ProposeError;
use crate::members::join::{Admitted, JoinRequest, JoinResponse};
use crate::members::peers;
use crate::members::token::is_proved;
use crate::node::context::NodeContext;
use crate::transport::ServeError;
use bytes::Bytes;
use model::directory::members::MemberCommand;
use model::directory::row::NodeFacts;
use model::directory::view;
use model::{GroupId, NodeId, Refusal, Reply, codec};

const UNKNOWN: &str =
    "unknown token (mistyped, revoked or expired); create a new one on an existing node: mailnode token create";
const OUTDATED: &str = "this release is too old for the cluster; install the same release as the other nodes";
const UPGRADING: &str = "the cluster is being upgraded; join when all its nodes have started";

/// Handles the request of a joining node on the connection that `binding` belongs to.
pub async fn admit(context: &NodeContext, binding: [u8; 32], request: &[u8]) -> Result<Bytes, ServeError> {
    if request.is_empty() {
        return Err(ServeError::Declined("it is a probe of `mailnode cluster recover`"));
    }
    let (request, is_witness) = JoinRequest::decode(request)?;
    let name = request.facts.name.clone();
    let answer = decide(context, binding, request, is_witness).await;
    match &answer {
        JoinResponse::Admitted(admitted) => {
            tracing::info!(node = admitted.node.0, name, "node joined the cluster");
        }
        JoinResponse::Refused(reason) | JoinResponse::Later(reason) => {
            tracing::warn!(name, reason, "join request rejected")
        }
    }
    Ok(codec::encode(&answer).into())
}

async fn decide(context: &NodeContext, binding: [u8; 32], request: JoinRequest, is_witness: bool) -> JoinResponse {
    match check(context, binding, &request, is_witness).await {
        Ok(None) => {}
        Ok(Some(reason)) => return JoinResponse::Refused(reason),
        Err(error) => return JoinResponse::Later(error.to_string()),
    }
    let JoinRequest { token, facts, .. } = request;
    let command = if is_witness {
        MemberCommand::AdmitWitness { token, facts: facts.clone() }
    } else {
        MemberCommand::Admit { token, facts: facts.clone() }
    };
    match context.change_members(command).await {
        Ok(Reply::Node(node)) => admitted(context, node).await,
        Ok(Reply::Refused(refusal)) => JoinResponse::Refused(explain(refusal, &facts, is_witness)),
        Ok(reply) => JoinResponse::Later(format!("unexpected reply: {reply:?}")),
        Err(error @ ProposeError::TooLarge { .. }) => JoinResponse::Refused(error.to_string()),
        Err(error) => JoinResponse::Later(error.to_string()),
    }
}

/// The reason to reject the request itself, if there is one. An error when that cannot be decided now.
async fn check(
    context: &NodeContext,
    binding: [u8; 32],
    request: &JoinRequest,
    is_witness: bool,
) -> Result<Option<String>, ServeError> {
    let rows = context.read(GroupId::DIRECTORY).await.map_err(ServeError::failed)?;
    let token = request.token;
    let looked_up = crate::runtime::blocking(move || {
        Ok::<_, model::ReadError>((view::token(&rows, token)?, view::active_format(&rows)?))
    });
    let (token, format) = looked_up.await??;
    let Some(token) = token else { return Ok(Some(UNKNOWN.into())) };
    if !is_proved(&token.key, &binding, &request.facts, is_witness, &request.proof) {
        return Ok(Some("invalid token secret".into()));
    }
    if format < context.floor() {
        return Ok(Some(UPGRADING.into()));
    }
    let is_old = request.facts.format < format;
    Ok(is_old.then(|| OUTDATED.into()))
}

async fn admitted(context: &NodeContext, node: NodeId) -> JoinResponse {
    let authority = context.authority.clone();
    let exported = crate::runtime::blocking(move || authority.export()).await;
    let exported = exported.map_err(|error| error.to_string()).and_then(|keys| keys.map_err(|error| error.to_string()));
    match (exported, context.directory.rows().await) {
        (Ok((ca_key, ca_certificate)), Some(rows)) => {
            let mut peers = peers::of(&rows);
            peers.remove(&node);
            JoinResponse::Admitted(Admitted { node, ca_key, ca_certificate, peers })
        }
        (Err(reason), _) => JoinResponse::Later(reason),
        (_, None) => JoinResponse::Later("the directory is temporarily unavailable".into()),
    }
}

fn explain(refusal: Refusal, facts: &NodeFacts, is_witness: bool) -> String {
    const AGAIN: &str = "create a new one: mailnode token create";
    match refusal {
        Refusal::NotFound => UNKNOWN.into(),
        Refusal::Expired => format!("the token has expired; {AGAIN}"),
        Refusal::Used => format!("the token was used by another node; {AGAIN}"),
        Refusal::Exists => format!(
            "a node named {0} already exists; join under another name with the same token, such as --name {0}-2. If this \
             machine was {0} and has lost its data, then run: mailnode node replace {0} {0}-2",
            facts.name
        ),
        Refusal::Invalid => format!("invalid node name {:?} or address {:?}", facts.name, facts.address),
        Refusal::Limit => format!("the cluster has reached the maximum number of nodes ({})", model::limits::NODES_MAX),
        Refusal::Outdated => OUTDATED.into(),
        Refusal::Cannot => {
            "this node was removed from the cluster; move its data directory aside and join again".into()
        }
        Refusal::FullNodes => "a witness needs two full nodes; join the second full node first".into(),
        Refusal::OtherRole if is_witness => "this node was admitted as a full node; start it without --witness".into(),
        Refusal::OtherRole => "this node was admitted as a witness; start it with --witness".into(),
        other => format!("refused: {other:?}"),
    }
}
