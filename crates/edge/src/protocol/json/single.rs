//! Decodes single requests (`docs/requests.md`), and says which requests need a session instead.

use super::decode::split;
use crate::protocol::{
    ClientFrame, ClientRequest, InvalidFrame, PushRequest, SingleRequest,
    errors::{ClientError, Code},
    fields::Fields,
    requests,
};
use hongyan_core::model::{DeviceId, check_id};
use hongyan_interfaces::push::Removal;

/// Decodes the body of a single request. The content of a chat message can have up to `max_content` bytes.
pub(crate) fn decode_single(body: &[u8], max_content: usize) -> Result<SingleRequest, InvalidFrame> {
    let frames = split(body).map_err(|error| InvalidFrame { r: None, error })?;
    let [frame] = &frames[..] else {
        let error = ClientError::new(Code::BadFrame, "the body must be one frame");
        return Err(InvalidFrame { r: None, error });
    };
    single(frame, max_content).map_err(|error| InvalidFrame { r: frame.request_number(), error })
}

fn single(frame: &Fields<'_>, max_content: usize) -> Result<SingleRequest, ClientError> {
    let t = frame.text("t")?;
    let refusal = || ClientError::new(Code::NotSupported, format!("{t} needs a session"));
    if t == "hello" {
        return Err(refusal());
    }

    match requests::decode(frame, Some(0), max_content)? {
        ClientFrame::Request(r, request) if !needs_session(&request) => {
            let device = device(frame, &request)?;
            let app = if t == "push_unregister" { frame.text("app")?.to_string() } else { String::new() };
            Ok(SingleRequest { r, request, device, app })
        }
        ClientFrame::Request(..)
        | ClientFrame::Ack(_)
        | ClientFrame::Ping(_)
        | ClientFrame::Bye
        | ClientFrame::Visibility(..) => Err(refusal()),
    }
}

/// The device that a request about push notifications names. Empty if there is none.
fn device(frame: &Fields<'_>, request: &ClientRequest) -> Result<DeviceId, ClientError> {
    let ClientRequest::Push(request) = request else { return Ok(DeviceId::default()) };
    let device = frame.text("device")?;

    if !device.is_empty() {
        check_id(&device).map_err(|bad| ClientError::field("device", bad))?;
    } else if *request == PushRequest::Unregister(Removal::Device) {
        let why = "without a session, push_unregister needs token, endpoint, device or all";
        return Err(ClientError::new(Code::BadFrame, why));
    }
    Ok(device.into())
}

/// Whether a request changes or uses what only a lasting session has.
const fn needs_session(request: &ClientRequest) -> bool {
    use ClientRequest as Request;
    match request {
        // A subscription to presence, a stream that is being written, a call, and the stay in a chatroom.
        Request::Watch(_)
        | Request::Dial(_)
        | Request::Call(..)
        | Request::Piece { .. }
        | Request::EnterRoom { .. }
        | Request::LeaveRoom(_)
        | Request::RoomInfo { .. }
        | Request::SetAttribute { .. } => true,

        Request::Send(_)
        | Request::Read { .. }
        | Request::Recall { .. }
        | Request::MarkedRecall(..)
        | Request::Amend(..)
        | Request::Block(_)
        | Request::Unblock(_)
        | Request::Blocks
        | Request::IsBlocked(_)
        | Request::History { .. }
        | Request::HistoryAt { .. }
        | Request::Imported(..)
        | Request::Conversations { .. }
        | Request::Conversation(..)
        | Request::Unread { .. }
        | Request::Users { .. }
        | Request::Groups { .. }
        | Request::Members { .. }
        | Request::CreateGroup { .. }
        | Request::AddMembers { .. }
        | Request::RemoveMembers(..)
        | Request::SetGroup { .. }
        | Request::Setting { .. }
        | Request::MarkUnread(_)
        | Request::Permission(_)
        | Request::Readers(..)
        | Request::Push(_)
        | Request::Profile
        | Request::SetProfile(..)
        | Request::Find(..)
        | Request::Contacts(_)
        | Request::Search(_)
        | Request::Moderate(..)
        | Request::Report { .. }
        | Request::ReportUser { .. } => false,
    }
}
