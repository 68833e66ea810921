//! `hongyan certs`: create the certificates that nodes use to authenticate each other.

use super::{UsageError, output};
use clap::{Args, Subcommand};
use hongyan_config::Config;
use hongyan_mesh::certs::{self, CertificateFiles, CertsError, Issue};
use std::path::{Path, PathBuf};

/// Subcommands of `hongyan certs`.
#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Create the certificate authority of a new cluster: ca.pem for all nodes, and the private key ca.key
    Init(InitArguments),
    /// Issue the certificate of a node: NAME.pem and NAME.key
    Issue(IssueArguments),
}

/// Options of `hongyan certs init`.
#[derive(Debug, Args)]
pub(super) struct InitArguments {
    #[command(flatten)]
    directory: Directory,
    /// Days until ca.pem expires. Nodes do not check this date, but other tools may
    #[arg(long, default_value_t = certs::CA_DAYS, value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: u32,
}

/// Options of `hongyan certs issue`.
#[derive(Debug, Args)]
pub(super) struct IssueArguments {
    /// Name of the node: the value of `node` in its configuration
    #[arg(long, value_name = "NAME")]
    node: String,
    /// Host name or IP address of the node. Nodes do not check it, but other tools may. Can be repeated
    #[arg(long, value_name = "HOST")]
    host: Vec<String>,
    #[command(flatten)]
    directory: Directory,
    /// Days until the certificate expires
    #[arg(long, default_value_t = certs::NODE_DAYS, value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: u32,
    /// Replace an existing certificate and key. A running node loads the new ones within seconds
    #[arg(long)]
    replace: bool,
}

#[derive(Debug, Args)]
struct Directory {
    /// Directory of the certificates [default: the value of mesh.certs]
    #[arg(long = "dir", value_name = "DIRECTORY")]
    dir: Option<PathBuf>,
}

impl Directory {
    fn path<'a>(&'a self, config: &'a Config) -> &'a Path {
        self.dir.as_deref().unwrap_or(&config.mesh.certs)
    }
}

pub(super) fn run(command: &Command, config: &Config) -> anyhow::Result<()> {
    let (made, next) = match command {
        Command::Init(arguments) => {
            let made = certs::init(arguments.directory.path(config), arguments.days)?;
            let next = "Keep ca.key secret and do not copy it to the nodes.\n\
                        Next, issue a certificate for each node: hongyan certs issue --node NAME";
            (made, next.to_owned())
        }
        Command::Issue(arguments) => {
            let IssueArguments { node, host, directory, days, replace } = arguments;
            let issue = Issue { node, hosts: host, days: *days, replace: *replace };
            let made = certs::issue(directory.path(config), &issue).map_err(|error| match error {
                CertsError::BadName(_) => anyhow::Error::new(UsageError(format!("--node {error}"))),
                CertsError::BadHost(_) => anyhow::Error::new(UsageError(format!("--host {error}"))),
                other => other.into(),
            })?;
            (made, format!("Next, copy both files and ca.pem to the mesh.certs directory of {node}."))
        }
    };
    let CertificateFiles { certificate, key } = made;
    output::line(&format!("Certificate  {}\nKey          {}\n{next}", certificate.display(), key.display()))?;
    Ok(())
}
