package recovery

import "kdrill/internal/stored"

// clockMigrations apply to the clocks of every status, because these have no number.
var clockMigrations = []stored.Migration[Clock]{
	{To: 12, Apply: (*Clock).completeReturn}, // a supervisor left it out after it had taken over
}
