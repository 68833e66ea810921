//! Decodes single requests (`docs/requests.md`).

use super::decode::split;
use crate::protocol::{
    ClientFrame, ClientRequest, GroupRequest, InvalidFrame, PushRequest, SingleRequest,
    errors::{ClientError, Code},
    fields::Fields,
    requests, values,
};
use hongyan_core::{
    model::{DeviceId, check_id},
    read::NeededGroups,
};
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
        ClientFrame::Request(r, request) if !request.needs_session() => {
            let device = device(frame, &request)?;
            let app = if t == "push_unregister" { frame.text("app")?.to_string() } else { String::new() };
            let groups = needed_groups(frame, &request);
            Ok(SingleRequest { r, request, device, app, groups })
        }
        ClientFrame::Request(..)
        | ClientFrame::Ack(_)
        | ClientFrame::Ping(_)
        | ClientFrame::Bye
        | ClientFrame::Visibility(..) => Err(refusal()),
    }
}

/// A request can write only to the conversation that it names. A join has to count the user's groups.
fn needed_groups(frame: &Fields<'_>, request: &ClientRequest) -> NeededGroups {
    match request {
        ClientRequest::Groups(GroupRequest::Create { .. } | GroupRequest::Add { .. }) => NeededGroups::All,
        _ => NeededGroups::Only(values::conversation(frame).ok()),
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
