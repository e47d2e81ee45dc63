package account

import "github.com/custodyledger/custodyledger/node/keyfile"

// Fork returns an account with the same settings and another prompt. It opens its own key and clients,
// so a key that no agent holds is forgotten when the fork is closed.
func (a *Account) Fork(prompt keyfile.Prompt) *Account {
	a.mu.Lock()
	defer a.mu.Unlock()
	return &Account{
		Now: a.Now, Random: a.Random, Env: a.Env, Prompt: prompt, AgentCommand: a.AgentCommand, OnWarning: a.OnWarning,
		Profile: a.Profile, ProfileName: a.ProfileName, GenesisPath: a.GenesisPath, Nodes: a.Nodes,
		KeyPath: a.KeyPath, PassphrasePath: a.PassphrasePath, PartyText: a.PartyText,
		Timeout: a.Timeout, Discreet: a.Discreet, Public: a.Public, ToLeader: a.ToLeader, Holder: a.Holder,
		file: a.file, filePath: a.filePath, fileIsSSH: a.fileIsSSH, Lifetime: a.Lifetime, stored: a.stored,
	}
}
