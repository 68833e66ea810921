//! `hongyan check`: stores and fetches a file as a node and a browser would, and explains what fails.

use super::{
    FileId, MIB,
    bucket::{Bucket, Failure, LINK_LIFETIME, Removed, Signing, accepted},
    content::Disposition,
    disk::Disk,
    record::{Place, State, Stored},
};
use bytes::Bytes;
use hongyan_config::Config;
use hongyan_core::model::UserKey;
use hongyan_http_client::http::{Method, Response, header};
use std::{fs, path::Path};

const CONTENT: &[u8] = b"written by hongyan check\n";
/// Stands for the pages of any origin.
const ANY_ORIGIN: &str = "https://page.example";
const ALLOW_ORIGIN: header::HeaderName = header::ACCESS_CONTROL_ALLOW_ORIGIN;

/// Checks where new files are stored. Returns lines for the operator. Blocks.
pub fn check(config: &Config) -> Result<Vec<String>, String> {
    if config.files.max_size == 0 {
        return Ok(vec!["Uploads are off.".into()]);
    }
    let Some(bucket) = Bucket::new(&config.files).map_err(|error| error.message)? else {
        return check_disk(config);
    };

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| error.to_string())?;
    runtime.block_on(check_bucket(&bucket, config))
}

/// Stores, fetches and deletes a file in the bucket.
async fn check_bucket(bucket: &Bucket, config: &Config) -> Result<Vec<String>, String> {
    let id = FileId::random();
    let upload =
        bucket.begin(id).await.map_err(|failure| explain("begin an upload at files.s3_url", &failure))?;
    let checked = check_transfers(bucket, config, id, &upload).await;

    // The file is deleted after a failure, too. Its upload may then be unfinished.
    let unfinished_upload = if checked.is_ok() { "" } else { &upload };
    let removed = bucket.remove(id, unfinished_upload).await;
    checked?;
    let removed = removed.map_err(|failure| explain("delete a file", &failure))?;

    let success =
        "A file was stored in the bucket, fetched and deleted. Its CORS rules allow uploads from pages.";
    let mut lines = vec![success.to_owned()];
    if removed == Removed::Hidden {
        let warning = "Warning: the bucket keeps versions of deleted files, also after an erasure. Allow the key \
                       to delete versions (s3:DeleteObjectVersion), or add a lifecycle rule that expires them.";
        lines.push(warning.into());
    }
    Ok(lines)
}

/// Stores, fetches and deletes a file on the disk. Creates no directory, because this user may not be that of
/// the node.
fn check_disk(config: &Config) -> Result<Vec<String>, String> {
    let root = super::disk::directory(&config.data);
    let directory = root.ancestors().find(|path| path.exists()).unwrap_or(Path::new("."));
    let probe = directory.join(format!(".check-{}", FileId::random()));
    let read = fs::write(&probe, CONTENT).and_then(|()| fs::read(&probe));
    let _ = fs::remove_file(&probe);

    let outcome = match read {
        Ok(read) if read == CONTENT => "A file was stored on the disk, fetched and deleted.".to_owned(),
        Ok(_) => return Err(format!("a file in {} has changed after it was written", directory.display())),
        Err(error) if config.data.exists() => {
            return Err(format!("cannot store a file in {}: {error}", directory.display()));
        }
        Err(error) => {
            format!("Warning: this user cannot create the data directory in {}: {error}", directory.display())
        }
    };

    let mut lines = vec![outcome];
    if Disk::new(config).ensure_room(MIB).is_err() {
        let warning = "Warning: uploads are refused, because less than store.reserve and files.reserve \
                       together is free.";
        lines.push(warning.into());
    }
    if !config.store.url.is_empty() {
        let warning = "Warning: files are on the disks of the nodes, so a dump of the database lacks them. \
                       Set files.s3_url.";
        lines.push(warning.into());
    }
    Ok(lines)
}

/// Completes an upload and downloads the file, as a node and a page would.
async fn check_transfers(bucket: &Bucket, config: &Config, id: FileId, upload: &str) -> Result<(), String> {
    let origins: Vec<&str> =
        config.origins.iter().map(|origin| if origin == "*" { ANY_ORIGIN } else { origin }).collect();

    check_upload(bucket, id, upload, &origins).await?;
    check_completion(bucket, id, upload).await?;
    check_download(bucket, id, &origins).await?;
    check_is_private(bucket).await
}

/// Sends a part as a client does, and checks that pages may do so.
async fn check_upload(bucket: &Bucket, id: FileId, upload: &str, origins: &[&str]) -> Result<(), String> {
    let link = bucket.part_link(id, upload, 1, CONTENT.len() as u64);
    let put = bucket.request(Method::PUT, &link, &[], Bytes::from_static(CONTENT)).await.and_then(accepted);
    put.map_err(|failure| explain("send a part to the address for clients (files.s3_public_url)", &failure))?;

    for origin in origins {
        let headers = [("origin", *origin), ("access-control-request-method", "PUT")];
        let response = bucket.request(Method::OPTIONS, &link, &headers, Bytes::new()).await;
        let response = response.map_err(|failure| explain("send a CORS preflight", &failure))?;

        let methods = text(&response, &header::ACCESS_CONTROL_ALLOW_METHODS);
        let allows_put = methods.contains("PUT") || methods == "*";
        if !response.status().is_success() || !allows(&response, origin) || !allows_put {
            return Err(cors("PUT", origin));
        }
    }
    Ok(())
}

/// Completes an upload as a node does.
async fn check_completion(bucket: &Bucket, id: FileId, upload: &str) -> Result<(), String> {
    let size = CONTENT.len() as u64;
    let stored = Stored {
        owner: UserKey::of_cluster(),
        name: String::new(),
        size,
        part_size: size,
        media_type: String::new(),
        at: 0,
        state: State::Uploading,
        place: Place::Bucket(upload.into()),
        kept: false,
        key: None,
        is_tracked: false,
        hidden: None,
    };
    let parts = bucket
        .parts(id, upload, &stored)
        .await
        .map_err(|failure| explain("list the parts of an upload", &failure))?;
    if parts.len() != 1 {
        let why = "the bucket lacks a part that was sent to files.s3_public_url. \
                   Both URLs must name the same bucket";
        return Err(why.into());
    }

    // S3 tells only keys that may list the bucket that an object is missing.
    bucket.exists(id).await.map_err(|failure| explain("ask for a file that does not exist", &failure))?;
    bucket.complete(id, upload, &parts).await.map_err(|failure| explain("complete an upload", &failure))?;
    Ok(())
}

/// Downloads the file from each origin.
async fn check_download(bucket: &Bucket, id: FileId, origins: &[&str]) -> Result<(), String> {
    let signing = Signing { now: hongyan_hub::now().millis() / 1_000, period: LINK_LIFETIME };
    let link = bucket.link(id, "text/plain", "check", Disposition::Attachment, signing).await;
    for origin in origins {
        let response =
            bucket.request(Method::GET, &link, &[("origin", *origin)], Bytes::new()).await.and_then(accepted);
        let response = response.map_err(|failure| explain("fetch a file", &failure))?;

        if response.body() != CONTENT {
            return Err("the bucket has returned other bytes than were stored".into());
        }
        if !text(&response, &header::CONTENT_DISPOSITION).starts_with("attachment") {
            return Err(
                "the bucket ignores response-content-disposition, so browsers would show uploaded HTML"
                    .into(),
            );
        }
        if !allows(&response, origin) {
            return Err(cors("GET", origin));
        }
    }
    Ok(())
}

async fn check_is_private(bucket: &Bucket) -> Result<(), String> {
    match bucket.request(Method::GET, &bucket.anonymous_list(), &[], Bytes::new()).await.and_then(accepted) {
        Ok(list) if String::from_utf8_lossy(list.body()).contains("<ListBucketResult") => {
            Err("anybody can list the bucket, and thus download all files. Make it private".into())
        }
        _ => Ok(()),
    }
}

fn text<'a>(response: &'a Response<Bytes>, name: &header::HeaderName) -> &'a str {
    response.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

fn allows(response: &Response<Bytes>, origin: &str) -> bool {
    ["*", origin].contains(&text(response, &ALLOW_ORIGIN))
}

/// The error for CORS rules that do not allow `method` from `origin`.
fn cors(method: &str, origin: &str) -> String {
    let pages = if origin == ANY_ORIGIN { "any origin (origins is *)" } else { origin };
    format!(
        "the CORS rules of the bucket do not allow {method} from {pages}, so pages cannot use it. Add this rule: \
         {{\"AllowedOrigins\":[\"*\"],\"AllowedMethods\":[\"GET\",\"PUT\"],\"AllowedHeaders\":[\"*\"]}}"
    )
}

/// The error for a failed step, with advice for the operator.
fn explain(step: &str, failure: &Failure) -> String {
    let advice = match failure {
        Failure::Refused(status, code) => match code.as_str() {
            "NoSuchBucket" => "Create the bucket, or correct its name",
            "InvalidAccessKeyId" => "Check files.s3_access_key",
            "SignatureDoesNotMatch" => {
                "Check files.s3_secret_key and files.s3_region. A proxy must not change host or path"
            }
            "AuthorizationQueryParametersError" | "AuthorizationHeaderMalformed" => "Check files.s3_region",
            "SecondLevelDomainForbidden" | "PathStyleDomainForbidden" => {
                "Put the name of the bucket at the beginning of the host, and not in the path"
            }
            "RequestTimeTooSkewed" => "Correct the clock of this machine",
            "AccessDenied" => {
                "Check the keys and the clock, and allow the key to put, get, list and delete objects \
                 and multipart uploads"
            }
            _ if status.is_redirection() => {
                "The bucket is in another region. Check its URL and files.s3_region"
            }
            _ => "Check its URL, and the log of the S3 server",
        },
        Failure::Unreachable(_) | Failure::Malformed => "Check its URL, and that the S3 server is running",
    };
    format!("the bucket does not work: cannot {step}: {failure}. {advice}")
}
