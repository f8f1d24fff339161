package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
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
	resp := req.ResponseKind().(*kmsg.DeleteACLsResponse)
	for _, q := range req.Filters {
		f := authorizer.Filter{
			Type: q.ResourceType, Name: q.ResourceName, Pattern: q.ResourcePatternType,
			Principal: q.Principal, Host: q.Host, Operation: q.Operation, Permission: q.PermissionType,
		}
		result := kmsg.NewDeleteACLsResponseResult()
		switch {
		case !t.secured():
			result.ErrorCode, result.ErrorMessage = refusal.Code(errNoAuthorizer), refusal.Text(errNoAuthorizer)
		case !f.Valid():
			result.ErrorCode, result.ErrorMessage = kerr.InvalidRequest.Code, new("the filter has an unknown type, pattern, operation or permission")
		default:
			result.MatchingACLs = t.deleteMatching(f)
		}
		resp.Results = append(resp.Results, result)
	}
	return resp, nil
}

func (t *term) deleteMatching(f authorizer.Filter) (deleted []kmsg.DeleteACLsResponseResultMatchingACL) {
	for id, r := range t.ahead.ACLs.All() {
		on, e := Entry(r)
		if !f.Matches(on, e) {
			continue
		}
		t.write(&record.RemoveAccessControlEntry{ID: id})
		m := kmsg.NewDeleteACLsResponseResultMatchingACL()
		m.ResourceType, m.ResourceName, m.ResourcePatternType = on.Type, on.Name, on.Pattern
		m.Principal, m.Host, m.Operation, m.PermissionType = e.Principal, e.Host, e.Operation, e.Permission
		deleted = append(deleted, m)
	}
	return deleted
}

// Entry returns a record as an entry of a list.
func Entry(r *record.AccessControlEntry) (authorizer.Resource, authorizer.Entry) {
	return authorizer.Resource{Type: kmsg.ACLResourceType(r.ResourceType), Name: r.ResourceName, Pattern: kmsg.ACLResourcePatternType(r.PatternType)},
		authorizer.Entry{Principal: r.Principal, Host: r.Host, Operation: kmsg.ACLOperation(r.Operation), Permission: kmsg.ACLPermissionType(r.PermissionType)}
}
