package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
)

// errNoAuthorizer has Apache's error code for a cluster without access control.
var errNoAuthorizer = refusal.New(kerr.SecurityDisabled, "No Authorizer is configured.")

func (t *term) secured() bool { return t.settings.Values.Text("authorizer.class.name") != "" }

// createACLs serves CreateAcls, versions 1 to 3.
func (t *term) createACLs(req *kmsg.CreateACLsRequest) (*kmsg.CreateACLsResponse, error) {
	resp := req.ResponseKind().(*kmsg.CreateACLsResponse)
	for _, c := range req.Creations {
		err := check.ACL(c)
		if !t.secured() {
			err = errNoAuthorizer
		}
		if err == nil {
			t.createACL(c)
		}
		result := kmsg.NewCreateACLsResponseResult()
		result.ErrorCode, result.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Results = append(resp.Results, result)
	}
	return resp, nil
}

func (t *term) createACL(c kmsg.CreateACLsRequestCreation) {
	next := record.AccessControlEntry{
		ResourceType: int8(c.ResourceType), ResourceName: c.ResourceName, PatternType: int8(c.ResourcePatternType),
		Principal: c.Principal, Host: c.Host, Operation: int8(c.Operation), PermissionType: int8(c.PermissionType),
	}
	for id, old := range t.ahead.ACLs.All() {
		if next.ID = id; *old == next { // it exists already
			return
		}
	}
	next.ID = newID()
	t.write(&next)
}

// deleteACLs serves DeleteAcls, versions 1 to 3.
func (t *term) deleteACLs(req *kmsg.DeleteACLsRequest) (*kmsg.DeleteACLsResponse, error) {
	return respond.DeleteACLs(req, t.secured(), errNoAuthorizer, t.deleteMatching), nil
}

func (t *term) deleteMatching(f authorizer.Filter) (deleted []kmsg.DeleteACLsResponseResultMatchingACL) {
	for id, r := range t.ahead.ACLs.All() {
		if on, e := authorizer.FromRecord(r); f.Matches(on, e) {
			t.write(&record.RemoveAccessControlEntry{ID: id})
			deleted = append(deleted, respond.DeletedACL(on, e, nil))
		}
	}
	return deleted
}
